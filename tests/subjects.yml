# Which tests a change concerns. tests/README.md explains how CI and `--resume` use this.
#
#   code   The files of the subject. A file that is no subject's code counts for all tests.
#   uses   Further files on which its tests depend. Unlike with `code`, they still count for all tests unless they have a subject.
#          After a change, CI first runs the tests that have the file as `code`.
#   tests  Its tests, by the ids that `tests/run everything --plan` prints. A test may have several subjects. A test without one, such
#          as those of `fast` and `lint`, depends on all files.
#
# A test also depends on the files in its command, and on the Python files that these import. An entry matches all that lies below it.
# `*` stands for any text, and `!` takes back what an earlier entry has matched.

# The product

backups:
  code:
    - database/tools/fluxpg/backup
    - "!database/tools/fluxpg/backup/dumps"
    - database/extension/drops.c
    - database/extension/owners_rights.c
    - database/pgbackrest
    - "!*.md"
    - database/patroni/fluxpg_patroni/restored.py
    - database/patroni/patches/13-restore.patch
    - supervisor/daemon/config/backup_url.*
  uses:
    - database/tools/fluxpg/common
    - database/tools/fluxpg/importing/creation.py
    - database/tools/fluxpg/importing/catalog.py
    - database/tools/fluxpg/importing/pinning.py
    - database/tools/fluxpg/importing/views.py
    - supervisor/daemon/postgres/tools
  tests:
    - containers/backups
    - containers/test_backups.py
    - containers/test_restores.py
    - containers/operating/test_lost_database.py
    - containers/upgrade/test_backups_across.py
    - update/test_backups_of_release.py
    - containers/test_variables.py::test_backups_*
    - containers/test_variables.py::test_any_key_*
    - containers/test_wiped.py::test_backups_*
    - containers/manual/test_tasks.py::test_manual_sets_up_backups_*
    - containers/manual/test_short_tasks.py::test_manual_enlarges_*
    - update/test_update.py::test_update_keeps_*

dumps:
  code: [database/tools/fluxpg/backup/dumps, supervisor/core/postgres/health/dump_*, supervisor/daemon/health/dumps,
         supervisor/core/postgres/repair/way_back.*]
  uses: [supervisor/core/postgres/health/room.*, supervisor/daemon/health/disk_*]
  tests: [containers/backups/test_dumps*, containers/backups/test_code_in_database.py, update/test_dump_of_release.py]

upgrade:
  code:
    - database/tools/fluxpg/upgrade
    - database/patroni/patches/18-upgrade-stop.patch
    - supervisor/core/postgres/upgrade
    - supervisor/daemon/postgres/upgrade
  uses:
    - supervisor/core/postgres/maintenance
    - database/tools/fluxpg/common
    - database/patroni/fluxpg_patroni/failover_slots.py
    - database/patroni/fluxpg_patroni/planned_stop.py
  tests: [containers/upgrade, update/test_update_on_18.py]

import:
  code:
    - database/tools/fluxpg/importing
    - database/extension/importing.c
    - supervisor/daemon/postgres/tools
  uses: [database/tools/fluxpg/common, database/extension/subscriptions.c]
  tests:
    - containers/moving_in
    - "!containers/moving_in/test_own_certificate.py"
    - containers/test_import.py
    - containers/manual/test_tasks.py::test_manual_moves_*
    - containers/manual/test_on_flux.py::test_manual_moves_*
    - containers/ports/test_real_applications.py::test_running_redmine_*
    - update/test_import_of_release.py

first-start:
  code:
    - database/extension/creation.c
    - database/patroni/fluxpg_patroni/data_directory.py
    - database/patroni/patches/03-data-directory.patch
    - database/tools/bin/run-set-up-file
    - database/tools/bin/set-up-database
    - database/tools/fluxpg/data_directory.py
    - supervisor/core/postgres/database/database_setup.*
    - supervisor/daemon/postgres/database_setup.*
    - supervisor/daemon/postgres/setup_watch.cpp
  uses:
    - database/tools/fluxpg/common
    - database/tools/fluxpg/importing/creation.py
    - supervisor/core/etcd/bootstrap
    - supervisor/daemon/postgres/tools/creation.cpp
  tests:
    - containers/test_database.py
    - containers/test_first_start.py
    - containers/test_import.py::test_habits_*

clones:
  code: [database/patroni/fluxpg_patroni/clone.py, database/patroni/patches/27-clone.patch]
  uses: [database/patroni/fluxpg_patroni/data_directory.py, database/patroni/patches/03-data-directory.patch,
         supervisor/daemon/health/progress.*, supervisor/daemon/os/disk.*]
  tests: [containers/healing/test_clones.py, containers/test_database.py::test_interrupted_clone_*]

repair:
  code:
    - database/extension/process_log.c
    - database/patroni/fluxpg_patroni/server_messages.py
    - database/patroni/patches/14-server-messages.patch
    - database/patroni/patches/15-useless-rewind.patch
    - database/tools/bin/set-database-aside
    - database/tools/fluxpg/first_aid.py
    - database/tools/fluxpg/rewinding.py
    - database/tools/fluxpg/tablespaces_aside.py
    - database/tools/fluxpg/wal_comparison.py
    - supervisor/core/postgres/repair
    - "!supervisor/core/postgres/repair/room_keeper.*"
    - supervisor/daemon/etcd/damaged_files.*
    - supervisor/daemon/health/data_directory.*
    - supervisor/daemon/health/diagnosis*
    - supervisor/daemon/health/evidence.*
    - supervisor/daemon/health/replica_check.*
    - supervisor/daemon/health/symptom.*
    - supervisor/daemon/postgres/database_aside.*
  uses:
    - database/patroni/fluxpg_patroni/last_settings.py
    - database/patroni/patches/12-wrong-evidence.patch
    - database/tools/fluxpg/common
    - supervisor/core/postgres/maintenance
  tests:
    - containers/test_repair.py
    - containers/test_recovery.py::test_lost_majority_*
    - containers/healing/test_evidence.py
    - containers/healing/test_first_aid.py
    - containers/healing/test_standing_still.py
    - containers/healing/test_wal_comparison.py
    - containers/healing/test_module.py::*server_messages*
    - containers/healing/test_pages.py::*sound*
    - containers/healing/test_starts.py
    - "!containers/healing/test_starts.py::*setting*"
    - harness/Harness.daemon-files-emptied
    - harness/Harness.etcd-log-damaged

damaged-pages:
  code: [supervisor/daemon/health/pages]
  uses: [supervisor/core/postgres/repair, supervisor/core/postgres/maintenance]
  tests: [containers/healing/test_pages.py]

full-disks:
  code:
    - supervisor/core/postgres/health/room.*
    - supervisor/core/postgres/repair/room_keeper.*
    - supervisor/daemon/health/disk_*
    - supervisor/daemon/health/freeing_space.*
    - supervisor/daemon/health/reserve.*
  uses: [database/tools/fluxpg/backup/wal_queue.py]
  tests:
    - containers/test_full_disk.py
    - containers/healing/test_budget.py
    - containers/test_backups.py::*overflow
    - containers/test_capture.py::test_abandoned_*
    - harness/Harness.SickDisks

health:
  code:
    - database/extension/precedence.c
    - database/tools/fluxpg/cores.py
    - supervisor/daemon/health/core_sharing.cpp
    - database/patroni/fluxpg_patroni/vitals.py
    - database/patroni/patches/10-sick-primary.patch
    - supervisor/core/postgres/health
    - "!supervisor/core/postgres/health/dump_*"
    - "!supervisor/core/postgres/health/room.*"
    - supervisor/daemon/health/examiner.*
    - supervisor/daemon/health/host_checks.*
    - supervisor/daemon/health/port_probes.*
    - supervisor/daemon/health/probes.*
    - supervisor/daemon/health/processors.*
    - supervisor/daemon/health/progress.*
    - supervisor/daemon/health/vitals_service.cpp
    - supervisor/daemon/health/wear_*
    - supervisor/daemon/postgres/sample.*
  tests:
    - containers/test_busy.py
    - containers/healing/test_precedence.py
    - containers/test_vitals.py
    - containers/test_failover.py::test_frozen_*
    - containers/test_alerts.py::test_sick_*
    - containers/healing/test_evidence.py
    - containers/healing/test_habits.py
    - harness/Harness.SickDisks
    - harness/Harness.FrozenPostgres
    - harness/Harness.fifth-of-a-core
    - long/*::test_ten_minutes_*

pool:
  code:
    - database/messages.h
    - database/pool
    - database/extension/pool
    - database/extension/pool_certificate.*
    - database/extension/session.c
    - database/proxy/pool.cfg
    - supervisor/daemon/proxy/pool*
    - "!*.md"
  uses: [database/extension/module.c, database/extension/common]
  tests:
    - containers/ports
    - "!containers/ports/test_placement.py"
    - "!containers/ports/test_unconfirmed_commits.py"
    - "!containers/ports/test_whole_commits.py"
    - "!containers/ports/test_real_applications.py::test_running_redmine_*"
    - containers/test_applications.py
    - containers/healing/test_dead_connections.py
    - containers/manual/test_tasks.py::test_manual_connects_*
    - containers/operating/test_untrusted.py
    - update/test_pool_beside_release.py
    - postgres/*-6432]

local-reads:
  code:
    - database/router
    - database/extension/reads
    - supervisor/daemon/proxy/router_*
    - supervisor/cli/round_trips.*
    - supervisor/daemon/status/round_trips.*
    - tests/harness/shifted_clock.c
    - tests/mutants/without_leases.cpp
  uses:
    - database/messages.h
    - database/pool
    - database/extension/commits.*
    - database/extension/common
    - database/extension/leases
    - database/extension/module.c
    - database/extension/pool
    - database/extension/session.c
    - "!*.md"
  tests:
    - containers/ports/test_local_*.py
    - containers/ports/test_overtaken_transactions.py
    - containers/ports/test_ports_of_18.py
    - containers/ports/test_random_sessions.py::test_transactions_*
    - containers/ports/test_round_trips.py
    - containers/ports/test_placement.py::test_primary_forecasts_*
    - containers/ports/test_whole_commits.py
    - containers/ports/*[local_reads*
    - update/test_pool_beside_release.py::test_reads_*
    - postgres/*local_reads]
    - harness/Harness.*LocalReads
    - harness/Harness.Selftest
    - harness/Harness.holder-cut-off-with-primary
    - harness/Harness.late-standby
    - harness/Harness.paused-nodes

module:
  code:
    - database/extension
    - "!database/extension/pool"
    - "!database/extension/reads"
    - "!database/extension/creation.c"
    - "!database/extension/drops.c"
    - "!database/extension/importing.c"
    - "!database/extension/own_certificate.c"
    - "!database/extension/owners_rights.c"
    - "!database/extension/precedence.c"
    - "!database/extension/process_log.c"
    - "!database/extension/session.c"
    - "!database/extension/traffic.*"
    - tests/postgres/fetch-suites
  tests:
    - containers/healing/test_habits.py
    - containers/healing/test_module.py
    - containers/healing/test_new_timeline.py
    - containers/healing/test_own_lease.py
    - containers/healing/test_replaced_primary.py
    - containers/operating/test_untrusted.py::test_no_superuser_*
    - containers/test_capture.py::test_subscription_*
    - containers/ports/test_same_answers.py
    - containers/ports/test_unconfirmed_commits.py
    - containers/ports/test_whole_commits.py
    - postgres
    - harness/Harness.RowsAreLostWithoutTheModule

# docker/majors and docker/sources are no subject's code, because each image is built with them.
sources:
  uses: [database/patroni, database/pool, docker/build, docker/up, supervisor/daemon/observe/missing_fixes.cpp, "!*.md"]
  tests: [containers/building/test_sources.py, containers/building/test_debian_moves.py]

reliances:
  code: [tests/reliances]
  uses: [database/extension, database/messages.h, database/pool, database/router, tests/containers/wire.py, "!*.md"]
  tests: [containers/building/test_reliances.py]

postgres-18:
  uses: [database/extension, database/patroni, database/proxy, database/tools, supervisor/core/postgres, supervisor/daemon, "!*.md"]
  tests: [containers/healing/test_image_of_18.py, containers/ports/test_ports_of_18.py, harness/Harness.On18.*,
          update/test_update_on_18.py]

extensions:
  code: [docker/extensions]
  uses: [database/extension, database/messages.h, database/pool, database/router, database/tools, "!*.md"]
  tests: [containers/extensions]

# These run tests of containers/ports and postgres on other builds of the module and the pool.
checked-builds:
  code: [tests/mutants/Dockerfile, tests/mutants/module.yaml, tests/mutants/pool.yaml]
  uses: [database/extension, database/messages.h, database/pool, database/proxy, database/router, tests/containers/healing,
         tests/containers/ports, tests/mutants/mutate.py, tests/postgres, "!*.md"]
  tests: [checked]

assertions:
  code: [tests/checked/Dockerfile]
  tests: [checked/test_assertions.py]

c-lint:
  uses: [.clang-tidy, database/*.h, database/extension, database/pool, "!*.md"]
  tests: [containers/ports/test_c_code.py]

# These compile the whole module themselves.
module-builds:
  uses: [database/extension]
  tests: [containers/healing/test_module.py::test_no_statement_*]

ports:
  code:
    - database/proxy
    - supervisor/daemon/config/render/haproxy.*
    - supervisor/daemon/proxy/connection_watch.*
    - supervisor/daemon/proxy/dead_connections.*
    - supervisor/daemon/proxy/haproxy_*
    - supervisor/daemon/proxy/rout*
    - "!supervisor/daemon/proxy/router_process.*"
    - supervisor/daemon/proxy/tcp_connections.*
    - supervisor/daemon/proxy/trust.*
  uses: [tests/golden/render/haproxy.cfg, tests/integration/native.py, tests/integration/test_haproxy.py]
  tests:
    - native/Haproxy.*
    - containers/test_applications.py
    - containers/test_connecting.py
    - containers/test_security.py
    - containers/healing/test_dead_connections.py
    - containers/healing/test_evidence.py::test_port_*
    - containers/healing/test_replaced_primary.py
    - containers/operating/test_untrusted.py
    - containers/ports/test_limits.py::test_stranger_*
    - containers/ports/test_pool.py
    - containers/ports/test_same_answers.py
    - containers/ports/test_vanished_clients.py
    - postgres/*-5433]

planned-work:
  code:
    - database/extension/traffic.*
    - database/patroni/fluxpg_patroni/planned_stop.py
    - database/patroni/patches/11-planned-stop.patch
    - supervisor/core/postgres/maintenance
    - supervisor/daemon/postgres/planned_changes.*
    - supervisor/daemon/proxy/hold_socket.*
    - supervisor/daemon/proxy/placement
    - supervisor/daemon/proxy/planned_stop.*
  uses: [supervisor/core/postgres/health/traffic_meter.*]
  tests:
    - containers/test_applications.py
    - containers/test_stops.py
    - containers/ports/test_placement.py
    - containers/test_full_disk.py::test_full_primary_*
    - containers/test_variables.py::test_new_setting_*
    - containers/healing/test_starts.py::test_setting_*
    - harness/Harness.Storm

patroni:
  code: [database/patroni, database/tools/fluxpg/rewinding.py, tests/patroni, "!*.md"]
  tests: [containers/test_patroni.py, "!*::test_fault_shows_without_its_patch"]

# These show that the tests of the patches can fail. A faulty patch does not make them fail, so they come later.
patroni-unpatched:
  code: [tests/patroni]
  uses: [database/patroni, "!*.md"]
  tests: [containers/test_patroni.py::test_fault_shows_without_its_patch]

failover:
  code:
    - database/patroni/patches/06-slots.patch
    - database/patroni/patches/07-elections.patch
    - database/patroni/patches/08-synchronous-replication.patch
    - database/patroni/patches/09-fast-failover.patch
    - supervisor/core/postgres/failover
    - supervisor/daemon/postgres/capture.cpp
    - supervisor/daemon/postgres/slots.*
    - supervisor/daemon/postgres/wal_*
  uses: [database/patroni, "!*.md", database/extension/commits.c, database/extension/following.c]
  tests:
    - containers/test_capture.py
    - containers/manual/test_short_tasks.py::test_manual_captures_*
    - containers/test_commits.py
    - containers/test_connecting.py
    - containers/test_failover.py
    - containers/test_stops.py
    - containers/healing/test_moves.py
    - containers/healing/test_replaced_primary.py
    - native/Postgres.*
    - harness/Harness.*
    - "!harness/Harness.Flux*"
    - "!harness/Harness.WrongLists"
    - update/test_update.py::test_mixed_*
    - long/*::test_applications_*

membership:
  code:
    - discovery
    - etcdctl-adapter
    - gossip
    - supervisor/core/etcd
    - supervisor/daemon/config/render/etcd.*
    - supervisor/daemon/config/render/hosts.*
    - supervisor/daemon/etcd
    - supervisor/daemon/health/port_schedule.*
    - "!*.md"
  tests:
    - native
    - "!native/Haproxy.*"
    - "!native/Postgres.*"
    - containers/test_distant_app.py
    - containers/test_membership.py
    - containers/healing/test_many_nodes.py
    - containers/manual/test_short_tasks.py::test_manual_asks_*
    - containers/test_recovery.py
    - containers/test_stops.py
    - containers/test_wiped.py
    - containers/healing/test_survivors.py
    - containers/operating/test_lost_database.py
    - containers/healing/test_moves.py
    - containers/manual/test_own_hosts.py
    - containers/manual/test_on_flux.py::test_smallest_*
    - harness/Harness.*
    - update/test_update.py
    - update/test_update_on_18.py
    - long

settings:
  code:
    - database/patroni/fluxpg_patroni/auto_conf.py
    - database/patroni/fluxpg_patroni/last_settings.py
    - database/patroni/fluxpg_patroni/scratch_server.py
    - database/patroni/fluxpg_patroni/setting_files.py
    - database/patroni/patches/12-wrong-evidence.patch
    - database/patroni/patches/16-change-during-start.patch
    - database/patroni/patches/26-auto-conf.patch
    - database/tools/bin/check-settings
    - supervisor/daemon/config/postgres_settings.*
    - supervisor/daemon/postgres/settings_check.*
    - supervisor/daemon/postgres/variables
  uses: [database/extension/unsafe_ddl.c]
  tests:
    - containers/test_variables.py
    - containers/operating/test_settings.py
    - update/test_settings_of_release.py
    - containers/healing/test_starts.py::*setting*
    - containers/manual/test_tasks.py::test_manual_configures_*
    - containers/manual/test_short_tasks.py::test_manual_changes_*

security:
  code:
    - database/extension/own_certificate.c
    - supervisor/daemon/config/render/certificates.*
    - supervisor/daemon/config/weak_secret.*
    - supervisor/daemon/proxy/certificate_pair.*
    - supervisor/daemon/proxy/own_certificate.cpp
  uses: [tests/containers/stranger.py]
  tests:
    - containers/test_security.py
    - containers/moving_in/test_own_certificate.py
    - native/EtcdCluster.*

monitoring:
  code: [supervisor/daemon/observe, supervisor/cli/events.*, supervisor/cli/exporter.*, docker/prometheus]
  tests:
    - containers/test_alerts.py
    - containers/test_monitoring.py
    - containers/backups/test_one_writer.py::test_copy_pages_nobody
    - containers/manual/test_short_tasks.py::test_manual_monitors
    - containers/manual/test_tasks.py::test_manual_connects_*

operating:
  code:
    - database/extension/log_names.c
    - database/extension/reserve.c
    - database/tools/fluxpg/psql.py
    - database/tools/fluxpg/top
    - supervisor/cli/doctor
    - supervisor/cli/log*
    - supervisor/cli/proxy
    - supervisor/daemon/config/advice.*
    - supervisor/daemon/runtime/flux_watch.*
  uses: [supervisor/daemon/observe/logs/wait_log.*, supervisor/daemon/health/symptom.*, supervisor/cli/init, database/proxy/node.cfg]
  tests: [containers/operating, containers/healing/test_dead_connections.py, long/test_n8n.py]

page:
  code: [supervisor/cli/ui]
  tests: [containers/test_page.py, containers/manual/test_short_tasks.py::test_manual_monitors]

deployment:
  code:
    - .env.example
    - docker-compose.yml
    - docker/down
    - docker/example
    - docker/flux-app.json
    - docker/host
    - docker/release
    - docker/up
    - base/cmake/install.cmake
    - supervisor/cli/init
  tests:
    - containers/test_quick_start.py
    - containers/manual/test_plain_compose.py
    - containers/manual/test_short_tasks.py::test_manual_gets_*
    - containers/manual/test_short_tasks.py::test_manual_changes_*
    - containers/manual/test_on_flux.py
    - containers/manual/test_own_hosts.py
    - containers/manual/test_release.py
    - harness/Harness.Flux*

package:
  uses: [docker/extensions, simulation/program, simulation/scenario, tests/run, tests/runner]
  tests: [containers/manual/test_release.py]

# The tools that prove it

simulator:
  code:
    - simulation/etcd-model
    - simulation/faults
    - simulation/life
    - simulation/policy
    - simulation/program
    - simulation/sim
    - tests/sim
  uses:
    - discovery
    - etcdctl-adapter
    - gossip
    - simulation/timeline
    - simulation/scenario
    - "!simulation/scenario/files"
    - supervisor/core
    - supervisor/daemon/status/report
    - tests/support/printed.hpp
    - tests/unit/gossip
    - tests/unit/simulation
    - "!*.md"
  tests: [sim, "!sim/Model.*", fuzz/Sim.*]

# The tests that read all scenarios. Any other test depends only on the scenarios in its command.
scenarios:
  code: [simulation/scenario/files]
  tests: [sim/Sim.EveryMutantIsDetected, sim/Sim.SameHash*, sim/Sim.Transcripts*, fuzz/Sim.*, harness/Harness.Storm*,
          long/*::test_applications_*]

gossip-traffic:
  uses: [supervisor/daemon, tests/unit/supervisor/daemon/os, "!*.md"]
  tests: [sim/GossipTraffic.*]

mutants:
  code: [tests/mutants, "!tests/mutants/Dockerfile", "!tests/mutants/module.yaml", "!tests/mutants/pool.yaml", "!*.md"]
  uses: [database/messages.h, database/router, supervisor/daemon/health, supervisor/daemon/proxy/dead_connections.*, tests/support,
         tests/unit, "!*.md"]
  tests: [sim/Sim.EveryMutantIsDetected, sim/Sim.SameHashWithoutMutants]

models:
  code: [simulation/model, tests/model, "!*.md"]
  tests: [sim/Model.*]

harness:
  code:
    - simulation/harness/containers
    - simulation/harness
    - simulation/timeline
    - simulation/scenario
    - "!simulation/scenario/files"
    - tests/harness
  tests: [harness, containers/ports/test_placement.py, long/*::test_applications_*, containers/manual/test_short_tasks.py::test_manual_tests_*]

native:
  code: [tests/integration/CMakeLists.txt]
  uses:
    - simulation/etcd-model
    - tests/support
    - tests/unit/etcdctl-adapter
    - tests/unit/simulation/etcd-model
    - tests/unit/simulation/flux-api
    - tests/unit/supervisor/daemon/CMakeLists.txt
    - tests/unit/supervisor/daemon/config/etcd_accepts_test.cpp
    - tests/unit/supervisor/daemon/postgres/wal_end_of_postgres_test.cpp
  tests: [native, "!native/Native.*", "!native/Remote.*", "!native/Target.*", "!native/Recover.*", "!native/EtcdLost.*", "!native/Haproxy.*"]

native-commands:
  uses: [tests/integration/CMakeLists.txt]
  tests: [native]

long-runs:
  uses: [tests/integration, tests/containers/*.py, "!tests/containers/*test_*"]
  tests: [long]

# Only the tests without a subject depend on these files, and those that name, import or use one.
checks:
  code:
    - "*.md"
    - .ci
    - .clang-*
    - .flake8
    - .github
    - .gitignore
    - LICENSE
    - docs
    - eslint.config.js
    - mypy.ini
    - package*.json
    - tsconfig.json
    - "*/.clang-format"
    - tests/*.py
    - tests/bench
    - tests/claims.yml
    - tests/compatibility
    - tests/fuzz
    - tests/golden
    - tests/house
    - tests/release
    - tests/run
    - tests/runner
    - tests/subjects.yml
    - tests/support
    - tests/unit

fuzzers:
  uses:
    - database/messages.h
    - database/router
    - discovery
    - etcdctl-adapter
    - gossip
    - supervisor
    - tests/compatibility
    - tests/fuzz
    - tests/unit/database/router
    - tests/unit/supervisor
    - "!*.md"
  tests: [fuzz/Fuzz.*]

# The pages that tests type or read. A test of pytest fails if it reads a page that is not listed for it.

transcripts:
  code: [docs/internals/protocols/membership.md]
  tests: [sim/Sim.TranscriptsAreCurrent]
excuses:
  code: [simulation/README.md]
  tests: [sim/Sim.ExcusesAreCountedAndDocumented]
internals/postgres-internals:
  code: [docs/internals/postgres-internals.md]
  tests: [containers/building/test_reliances.py::test_each_reliance_*]
moved-pages:
  code: [docs/alerts.md, docs/backups.md, docs/connecting.md, docs/getting-started.md, docs/importing.md]
  tests: [containers/manual/test_reader.py]
reference/drivers:
  code: [docs/reference/drivers.md]
  tests: [containers/test_applications.py::test_examples_*]
reference/dumps:
  code: [docs/reference/dumps.md]
  tests: [containers/backups/test_dumps.py::test_all_*]
reference/extensions:
  code: [docs/reference/extensions.md, docs/tasks/configure.md]
  tests: [containers/extensions]
reference/import:
  code: [docs/reference/import.md]
  tests: [containers/moving_in/test_under_patroni.py]
reference/older-releases:
  code: [docs/reference/older-releases.md]
  tests: [containers/test_import.py::test_habits_*, update/test_update.py::test_update_from_*]
reference/ports:
  code: [docs/reference/ports.md]
  tests: [containers/ports/test_same_answers.py::test_manual_*]
start/example:
  code: [docs/start/example.md]
  tests: [containers/manual/*::*_the_example*]
start/getting-started:
  code: [docs/start/getting-started.md]
  tests: [containers/manual/test_short_tasks.py::test_manual_gets_*]
tasks/ask-gossip:
  code: [docs/tasks/ask-gossip.md]
  tests: [containers/manual/test_short_tasks.py::test_manual_asks_*]
tasks/change-data-capture:
  code: [docs/tasks/change-data-capture.md]
  tests: [containers/manual/test_short_tasks.py::test_manual_captures_*]
tasks/change-secrets:
  code: [docs/tasks/change-secrets.md]
  tests: [containers/manual/test_short_tasks.py::test_manual_changes_*]
tasks/configure:
  code: [docs/tasks/configure.md, docs/tasks/maintain.md, docs/tasks/when-paged.md]
  tests: [containers/manual/test_tasks.py::test_manual_configures_*]
tasks/connect:
  code: [docs/tasks/connect.md, docs/tasks/when-paged.md]
  tests: [containers/manual/test_tasks.py::test_manual_connects_*, containers/manual/test_migrations.py, long/test_n8n.py]
tasks/deploy-on-flux:
  code: [docs/tasks/deploy-on-flux.md, docs/tasks/diagnose.md]
  tests: [containers/manual/test_on_flux.py::test_manual_deploys_*]
tasks/deploy-on-servers:
  code: [docs/tasks/deploy-on-servers.md]
  tests:
    - containers/manual/test_own_hosts.py
    - "!*::test_one_name_*"
    - containers/manual/test_short_tasks.py::test_manual_changes_*
    - containers/manual/test_short_tasks.py::test_manual_gets_*
tasks/enlarge-disks:
  code: [docs/tasks/enlarge-disks.md]
  tests: [containers/manual/test_short_tasks.py::test_manual_enlarges_*]
tasks/get-rows-back:
  code: [docs/tasks/get-rows-back.md, docs/tasks/set-up-backups.md]
  tests:
    - containers/manual/test_tasks.py::test_manual_sets_up_backups_*
    - containers/backups/test_dumps.py::test_standby_*
    - containers/backups/test_code_in_database.py::test_objects_that_need_*
    - containers/backups/test_code_in_database.py::test_dropped_table_*
    - containers/upgrade/test_same_answers_after.py::test_wrong_update_*
tasks/major-upgrade:
  code: [docs/tasks/major-upgrade.md]
  tests:
    - containers/upgrade/test_in_place.py::test_one_node_as_the_manual_*
    - containers/upgrade/test_same_answers_after.py::test_indexes_are_rebuilt_*
    - containers/upgrade/test_same_answers_after.py::test_wrong_update_*
tasks/monitor:
  code: [docs/tasks/monitor.md]
  tests: [containers/manual/test_short_tasks.py::test_manual_monitors]
tasks/move-from-flux-image:
  code: [docs/tasks/move-from-flux-image.md]
  tests: [containers/manual/test_on_flux.py::test_manual_moves_*]
tasks/move-in:
  code: [docs/tasks/move-in.md]
  tests: [containers/manual/test_tasks.py::test_manual_moves_*]
tasks/recover:
  code: [docs/tasks/recover.md]
  tests: [containers/test_recovery.py::test_lost_majority_*, containers/test_commits.py::test_commits_wait_until_*]
tasks/restore-everything:
  code: [docs/tasks/restore-everything.md]
  tests: [containers/manual/test_own_hosts.py::test_manual_connects_*]
tasks/test-a-partition:
  code: [docs/tasks/test-a-partition.md]
  tests: [containers/manual/test_short_tasks.py::test_manual_tests_*]
tasks/update:
  code: [docs/tasks/update.md]
  tests:
    - containers/manual/test_own_hosts.py::test_the_manual_*
    - containers/manual/test_own_hosts.py::test_manual_connects_*
