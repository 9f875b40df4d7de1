fluxpg_test(runtime_test unit LINK fluxpg_processes fluxpg_status SOURCES config_test.cpp
  database_setup_test.cpp disk_test.cpp durability_test.cpp files_test.cpp inbox_test.cpp processes_test.cpp
  settings_check_test.cpp status_answers_test.cpp status_socket_test.cpp supervisord_test.cpp
  switchover_test.cpp wal_end_test.cpp wal_receiver_test.cpp)
fluxpg_test(wal_end_of_postgres_test native LINK fluxpg_processes fluxpg_status SOURCES wal_end_of_postgres_test.cpp)
