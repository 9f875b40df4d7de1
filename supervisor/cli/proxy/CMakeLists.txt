fluxpg_module(fluxpg_local_port primary_finder.cpp proxy.cpp stream.cpp)
target_link_libraries(fluxpg_local_port PUBLIC fluxpg_ctl PRIVATE fluxpg_config fluxpg_http_server fluxpg_init fluxpg_tcp_silence
  OpenSSL::SSL Threads::Threads)
