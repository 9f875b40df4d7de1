#include "supervisor/core/report/first_database.hpp"

#include "base/day.hpp"

namespace fluxpg::report {

namespace {

namespace database_wait = supervisor::database_wait;

constexpr const char* kStartAnew =
    "To start with a new database instead, run `fluxpgctl found --new-database` on one node";

struct Sentences {
  std::string awaited;
  std::string why = {};
};

Sentences of_earlier_database(const std::string& sign) {
  return {"a node with the app's database, or an operator",
          sign + ", so an empty database could replace a lost one. If a node with the data " +
              "returns, the others clone it. " + kStartAnew};
}

struct DatabaseWords {
  Sentences operator()(const database_wait::NoLookYet&) const {
    return {"a look at the backup repository"};
  }
  Sentences operator()(const database_wait::RepositoryIsUnknown& it) const {
    return {"the backup repository, which may have the database",
            "the backup repository may have it, but cannot be used: " + it.why +
                ". The nodes keep trying. " + kStartAnew};
  }
  Sentences operator()(const database_wait::NoBackup& it) const {
    return of_earlier_database(it.why);
  }
  Sentences operator()(const database_wait::WriterMayLive& it) const {
    return {"another " + whole_seconds(it.left) +
            " without a sign of the cluster that has made the backups, and then restores them"};
  }
  Sentences operator()(const database_wait::WriterLives& it) const {
    return {
        "another " + whole_seconds(it.left) + " without a sign of the cluster that has the data",
        std::string("a cluster that these nodes do not reach has just written to the backup ") +
            "repository. They restore its backups when it has been silent for ten minutes. " +
            "If that is another app, give this one another BACKUP_PATH. " + kStartAnew};
  }
  Sentences operator()(const database_wait::NoHistoryYet&) const {
    return {"the Flux API to tell whether the app is new, or `fluxpgctl found --new-database`"};
  }
  Sentences operator()(const database_wait::AppIsOld& it) const {
    return of_earlier_database("the app was registered on " + day_text(it.registered));
  }
  Sentences operator()(const database_wait::LastDayIsOver& it) const {
    return of_earlier_database("the day of NEW_DATABASE_UNTIL=" + day_text(it.until - seconds(1)) +
                               " is over");
  }
  Sentences operator()(const database_wait::HasMetDatabase&) const {
    return of_earlier_database("this node has met a cluster of this app that had one");
  }
  Sentences operator()(const database_wait::DatabaseIsExpected& it) const {
    return {"a node with the database of EXPECTED_POSTGRES_SYSTEM_ID",
            "EXPECTED_POSTGRES_SYSTEM_ID=" + it.system_id +
                " forbids a new one. If the data is lost, remove that variable"};
  }
  Sentences operator()(const database_wait::SecretIsPublic& it) const {
    return {"secrets that are not public",
            "everybody can read the value of " + it.variable +
                " in the Flux API. Turn on the app's option Enterprise, and set new secrets in " +
                "the same step. For data that may be public, set ACCEPT_PUBLIC_SECRETS=true"};
  }
  Sentences operator()(const database_wait::NoVolume&) const {
    return {"a volume for the database",
            "the next change of the app would delete it. Correct containerData"};
  }
};

}  // namespace

std::string awaited(const supervisor::DatabaseWait& wait) {
  return std::visit(DatabaseWords{}, wait).awaited;
}

std::string why_no_database(const supervisor::DatabaseWait& wait) {
  const std::string why = std::visit(DatabaseWords{}, wait).why;
  return why.empty() ? "" : "there is no database, and none is made, because " + why;
}

}  // namespace fluxpg::report
