#include "supervisor/daemon/health/diagnosis_bulletin.hpp"

#include <nlohmann/json.hpp>

#include "base/search.hpp"
#include "supervisor/daemon/os/json.hpp"

namespace fluxpg::daemon::health {

namespace {

using supervisor::Activity, supervisor::MemberRow, supervisor::NodeStatus;

constexpr const char* kDiagnosisTopic = "diagnosis";
constexpr Duration kDiagnosisLives = seconds(6);

void tell_diagnosis(const MemberRow& row, const nlohmann::json& said, NodeStatus& status) {
  const auto is_vague = [&row](const supervisor::Problem& problem) {
    return problem.code == "not-confirming" && problem.node == row.name;
  };
  if (said.contains("PostgreSQL") || said.contains("stuck"))
    status.withdraw("not-confirming", row.name);
  if (supervisor::Problem* problem = find_where(status.problems, is_vague);
      problem != nullptr && said.contains("start"))
    *problem =
        supervisor::not_confirming(row.name, text_at(said, "start") + ", and reports no error");
  const bool self = row.node == status.self;  // the agent tells of its own files and its own repair
  for (const std::string program : {"fluxpgd", "etcd", "PostgreSQL"}) {
    if (!said.contains(program) || (self && program == "fluxpgd"))
      continue;
    const supervisor::Code code = said.contains("repairs " + program)
                                      ? supervisor::Code("data-damaged")
                                      : supervisor::Code("program-fails");
    status.add({code, row.name,
                std::string(program).append(" on ").append(row.name).append(" ").append(
                    text_at(said, program.c_str())),
                supervisor::Severity::kError, program});
  }
  if (said.contains("operator") && !self)
    status.add(supervisor::remedy_failed(row.name, text_at(said, "operator")));
  if (said.contains("stuck") && !self)
    status.add({"standby-stuck", row.name, text_at(said, "stuck")});
  if (said.contains("kept"))
    status.warn("own-commits-kept", row.name,
                row.name + " keeps its former database in " + text_at(said, "kept") +
                    ", because that may hold commits which the cluster lacks. Take what you need, "
                    "then delete it: fluxpg never does");
  if (said.contains("repair") && !self)
    status.doing.push_back({"replacing the unusable data of " + row.name,
                            text_at(said, "repair"),
                            {},
                            Activity::Kind::kRepair,
                            row.name});
}

}  // namespace

void post_diagnosis(BulletinBoard& board, const OwnDiagnosis& own, const NodeStatus& status) {
  auto said = nlohmann::json::object();
  for (const auto& [program, symptom] : own.failing) {
    const std::string source =
        symptom.cause == Cause::kSource && status.leader_key ? " " + *status.leader_key : "";
    said[program] = to_text(symptom.cause) + source + ": " + symptom.text;
    if (symptom.cause == Cause::kDamage)
      said["repairs " + program] = true;
  }
  if (!own.start.empty())
    said["start"] = own.start;
  if (!own.kept.empty())
    said["kept"] = own.kept;
  for (const supervisor::Problem& problem : status.problems) {
    if (problem.code == "remedy-failed" && problem.node == status.self_name)
      said["operator"] = problem.subject;
    if (problem.code == "standby-stuck" && problem.node == status.self_name)
      said["stuck"] = problem.text;
  }
  for (const Activity& doing : status.doing) {
    if (doing.kind == Activity::Kind::kRepair && doing.node.empty())
      said.emplace("repair", doing.waits_for);
  }
  board.post(kDiagnosisTopic, said.empty() ? "" : said.dump());
}

void tell_diagnoses(const BulletinBoard& board, NodeStatus& status) {
  for (const Posting& posting : board.read(kDiagnosisTopic, kDiagnosisLives)) {
    const MemberRow* row = find_where(
        status.members, [&posting](const MemberRow& each) { return each.node == posting.node; });
    if (row != nullptr && row->gossip == gossip::State::kAlive)
      tell_diagnosis(*row, nlohmann::json::parse(posting.text, nullptr, false), status);
  }
}

}  // namespace fluxpg::daemon::health
