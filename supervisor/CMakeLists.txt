# In the order of their dependencies.
foreach(module record interface report observation etcd/ballot etcd/membership etcd/bootstrap etcd/recovery etcd/member
               postgres/health postgres/failover postgres/database postgres/repair postgres/maintenance postgres/upgrade agent)
  add_subdirectory(core/${module})
endforeach()
foreach(module config/render status/report config os status etcd postgres proxy observe health runtime)
  add_subdirectory(daemon/${module})
endforeach()
add_subdirectory(cli)
