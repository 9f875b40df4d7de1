fluxpg_test(etcd_test quick LINK fluxpg_etcd fluxpg_test_support
            SOURCES types_test.cpp encode_test.cpp decode_test.cpp refusal_test.cpp gateway_test.cpp)
fluxpg_test(etcd_native_test core FIXED_PORTS TIMEOUT 180 LINK fluxpg_etcd fluxpg_test_support nlohmann_json::nlohmann_json
            SOURCES native_keys_test.cpp native_members_test.cpp native_quorum_test.cpp native_tls_test.cpp native.cpp)
