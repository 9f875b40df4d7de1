fluxpg_test(vitals_test unit LINK fluxpg_vitals fluxpg_report SOURCES cluster_view_test.cpp diagnosis_test.cpp disk_test.cpp)
