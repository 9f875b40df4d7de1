fluxpg_test(etcd_model_test quick LINK fluxpg_etcd_model SOURCES model_test.cpp)
fluxpg_test(etcd_differential_test core FIXED_PORTS TIMEOUT 400 LINK fluxpg_etcd_model fluxpg_etcd fluxpg_test_support
            SOURCES differential_test.cpp keys.cpp faults.cpp pair.cpp sides.cpp)
