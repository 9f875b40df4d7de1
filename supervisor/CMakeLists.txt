# In the order of their dependencies.
foreach(module record interface observation etcd/ballot etcd/membership etcd/bootstrap etcd/recovery etcd/member
               postgres/failover postgres/database agent)
  add_subdirectory(core/${module})
endforeach()
foreach(module render report config platform processes status service vitals variables creation capture runtime)
  add_subdirectory(daemon/${module})
endforeach()
add_subdirectory(cli)
