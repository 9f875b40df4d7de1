#include "supervisor/daemon/probes/server/port_probes.hpp"

#include "supervisor/daemon/probes/diagnosis/symptom.hpp"

namespace fluxpg::daemon {

using supervisor::health::PortAnswer;

namespace {

constexpr Duration kPortDeadline = seconds(15);
// The server's timeline, if it is a primary. The router knows the daemon by its application_name,
// and sends this to the primary.
constexpr const char* kWhichServer =
    "SELECT CASE WHEN NOT pg_catalog.pg_is_in_recovery() THEN "
    "pg_catalog.left(pg_catalog.pg_walfile_name(pg_catalog.pg_current_wal_flush_lsn()), 8) END";

// Passwords, rights and limits have problems of their own. PgBouncer can refuse a password only
// after it has asked the primary.
bool comes_from_server(const SqlError& error) {
  return error.state.starts_with("28") || error.state.starts_with("42") || error.state == "53300";
}

PortAnswer answer_from(const SqlResult& result, const Settings& settings) {
  using From = PortAnswer::From;
  if (!result && comes_from_server(result.error()))
    return {From::kUnknownServer};
  if (!result)
    return {From::kNobody, 0, for_publication(result.error().text, all_secrets(settings))};
  const auto timeline = result->empty() || result->front().empty()
                            ? std::nullopt
                            : number_from_hex(result->front().front());
  return {timeline ? From::kPrimary : From::kStandby, timeline.value_or(0)};
}

}  // namespace

PortProbes::PortProbes(const ProbeContext& around) : around_(around) {
  const Settings& s = around.context.settings;
  if (!has_pool(s))
    return;
  ports_.emplace_back(s.primary_port, true);
  ports_.emplace_back(s.replica_port, false);
  if (!is_port_of_cluster(s, s.pool_port))
    ports_.emplace_back(s.pool_port, true);
}

void PortProbes::look() {
  const supervisor::health::Report* primary = around_.view.report_of(around_.view.primary());
  const supervisor::health::Report* witness = around_.view.witness_of_primary();
  // A busy primary answers late at every port, which says nothing about the port.
  const bool answers_soon = primary != nullptr ? primary->commits() && !primary->busy
                                               : witness != nullptr && witness->primary_commits;
  for (Port& port : ports_) {
    if (port.check.is_due(now(), answers_soon, primary == nullptr ? 0 : primary->timeline))
      log_in(port);
  }
}

void PortProbes::log_in(Port& port) {
  port.session.emplace(around_.context,
                       through_port(around_.context.settings, port.number, port.as_superuser));
  port.session->run({kWhichServer, {}, kPortDeadline}, [this, &port](const SqlResult& result) {
    if (!result && !result.error().state.empty())
      port.as_superuser = !port.as_superuser;
    port.check.take(now(), answer_from(result, around_.context.settings));
    port.session.reset();
  });
}

void PortProbes::fill(supervisor::health::Findings& findings) const {
  findings.ports.clear();
  findings.untried_ports.clear();
  for (const Port& port : ports_) {
    const std::string fault = port.check.fault(now());
    if (port.check.has_served() || !fault.empty())
      findings.ports[std::to_string(port.number)] = fault;
    if (!port.check.has_served())
      findings.untried_ports.push_back(std::to_string(port.number));
  }
}

}  // namespace fluxpg::daemon
