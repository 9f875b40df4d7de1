# In the order of their dependencies.
foreach(module record interface observation etcd/ballot etcd/membership etcd/bootstrap etcd/recovery etcd/member
               postgres/failover postgres/database repair agent)
  add_subdirectory(core/${module})
endforeach()
foreach(module render report config platform processes status timeline service vitals variables creation capture diagnosis logs metrics routing events alerts runtime)
  add_subdirectory(daemon/${module})
endforeach()
add_subdirectory(cli)
