# The choice between restoring a database, creating one, and waiting.

- name: founds-without-a-database
  what: bootstraps an empty cluster that the old nodes cannot join when they return
  test: sim_test FirstDatabase.OldAppWaitsForItsOldNodes
  changes:
    - file: supervisor/core/etcd/bootstrap/doubts.cpp
      text: if (`founders_lack_database(now, observed, without)`) {
      becomes: false

- name: creates-beside-backups
  what: makes an empty database without a look at the repository
  test: sim_test FirstDatabase.RepositoryThatIsAwayIsWaitedFor
  changes:
    - file: supervisor/core/observation/database_choice.cpp
      text: "!observed.config.first_database.has_repository"
      becomes: true

- name: takes-error-for-empty
  what: takes a repository that cannot be read for an empty one
  test: supervisor_test FirstDatabaseTest.OnlyAnEmptyRepositoryAllowsANewOne
  changes:
    - file: supervisor/core/observation/database_choice.cpp
      text: seen->state == RepositorySeen::State::kUnknown
      becomes: false

- name: takes-used-path-for-empty
  what: makes an empty database at a path that another one has used
  test: supervisor_test FirstDatabaseTest.OnlyAnEmptyRepositoryAllowsANewOne
  changes:
    - file: supervisor/core/observation/database_choice.cpp
      text: seen->state == RepositorySeen::State::kNoBackup
      becomes: false

- name: trusts-an-old-look
  what: relies on a look at the repository that is minutes old
  test: supervisor_test FirstDatabaseTest.OnlyAnEmptyRepositoryAllowsANewOne
  changes:
    - file: supervisor/core/observation/database_choice.cpp
      text: if (`is_outdated`)
      becomes: false

- name: restores-beside-the-writer
  what: restores the backups of a cluster that still renews its claim
  test: sim_test FirstDatabase.IsNotRestoredWhileItsClusterRenewsTheClaim
  changes:
    - file: supervisor/core/observation/database_choice.cpp
      text: seen.claim_lasts <= Duration{}
      becomes: true

- name: restore-outlasts-the-writer
  what: finishes a restore although the old cluster has returned
  test: supervisor_test FirstDatabaseTest.PatroniFollowsTheChoice
  changes:
    - file: supervisor/core/postgres/database/patroni.cpp
      text: std::holds_alternative<database_wait::WriterLives>(wait)
      becomes: false

- name: patroni-ignores-the-wait
  what: starts Patroni without a database, although the nodes must wait
  test: supervisor_test FirstDatabaseTest.PatroniFollowsTheChoice
  changes:
    - file: supervisor/core/postgres/database/patroni.cpp
      text: wait != nullptr && would_create
      becomes: false

- name: restart-forgets-the-restore
  what: lets Patroni make an empty database after a restart of the daemon
  test: supervisor_test FirstDatabaseTest.RestartedDaemonDoesNotTurnARestoreIntoAnEmptyDatabase
  changes:
    - file: supervisor/core/postgres/database/patroni.cpp
      text: settings.restores || settings.has_repository
      becomes: false

- name: creates-before-the-history
  what: makes an empty database before the Flux API has told the app's age
  test: supervisor_test FirstDatabaseTest.EachSignOfAgeForbidsANewOne
  changes:
    - file: supervisor/core/observation/database_choice.cpp
      text: "!app.has_history"
      becomes: false

- name: creates-in-an-old-app
  what: makes an empty database in an app that was registered long ago
  test: sim_test FirstDatabase.OldAppWaitsForItsOldNodes
  changes:
    - file: supervisor/core/observation/database_choice.cpp
      text: now.wall - *app.registered > kAppIsNewFor
      becomes: false

- name: creates-after-the-last-day
  what: ignores NEW_DATABASE_UNTIL
  test: supervisor_test FirstDatabaseTest.EachSignOfAgeForbidsANewOne
  changes:
    - file: supervisor/core/observation/database_choice.cpp
      text: now.wall >= *until
      becomes: false

- name: forgets-the-met-database
  what: makes an empty database after it has met the old cluster
  test: sim_test FirstDatabase.NewAppRemembersTheClusterThatItHasMet
  changes:
    - file: supervisor/core/observation/database_choice.cpp
      text: observed.state.has_met_database
      becomes: false

- name: ignores-expected-database
  what: makes an empty database although EXPECTED_POSTGRES_SYSTEM_ID is set
  test: supervisor_test FirstDatabaseTest.OrderOfALiveNodeEndsOnlyDoubtsAboutThePast
  changes:
    - file: supervisor/core/observation/database_choice.cpp
      text: "!settings.expected_id.empty()"
      becomes: false

- name: creates-on-public-secrets
  what: makes a database whose passwords everybody can read
  test: sim_test FirstDatabase.PublicSecretsForbidANewOneButNoRestore
  changes:
    - file: supervisor/core/observation/database_choice.cpp
      text: "!public_secret.empty()"
      becomes: false

- name: creates-without-a-volume
  what: makes a database that the next container will not have
  test: supervisor_test FirstDatabaseTest.OrderOfALiveNodeEndsOnlyDoubtsAboutThePast
  changes:
    - file: supervisor/core/observation/database_choice.cpp
      text: settings.lacks_volume
      becomes: false

- name: obeys-a-dead-node
  what: follows the order for a new database of a node that has died
  test: supervisor_test FirstDatabaseTest.OrderOfALiveNodeEndsOnlyDoubtsAboutThePast
  changes:
    - file: supervisor/core/observation/database_choice.cpp
      text: observed.alive(other.first)
      becomes: true

- name: takes-an-early-order
  what: takes an order for a new database while a restore is about to begin
  test: supervisor_test FirstDatabaseTest.OrderCountsOnlyWhileItIsAwaited
  changes:
    - file: supervisor/core/postgres/database/first_database.cpp
      text: "!wait_ || !operator_may_end(*wait_)"
      becomes: false

- name: keeps-the-order
  what: keeps an order for a new database after that database was made
  test: supervisor_test FirstDatabaseTest.OrderCountsOnlyWhileItIsAwaited
  changes:
    - file: supervisor/core/postgres/database/first_database.cpp
      text: "!observed.view.database().empty() && observed.view.list_is_current(now)"
      becomes: false
