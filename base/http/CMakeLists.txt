fluxpg_module(fluxpg_http client.cpp exchange.cpp url.cpp)
target_link_libraries(fluxpg_http PUBLIC fluxpg_base PRIVATE CURL::libcurl)
fluxpg_module(fluxpg_http_server messages.cpp server.cpp)
target_link_libraries(fluxpg_http_server PUBLIC fluxpg_base PRIVATE fluxpg_http)
