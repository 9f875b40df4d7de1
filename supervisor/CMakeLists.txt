# In the order of their dependencies.
foreach(module record interface report observation view etcd/ballot etcd/membership etcd/bootstrap etcd/recovery etcd/member
               postgres/health postgres/failover postgres/database postgres/repair postgres/maintenance postgres/upgrade
               postgres/disk postgres/variables postgres/routing agent)
  add_subdirectory(core/${module})
endforeach()
foreach(module config/render output/report config os clients probes performers output runtime)
  add_subdirectory(daemon/${module})
endforeach()
add_subdirectory(cli)
