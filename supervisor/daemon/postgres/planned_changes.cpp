// Carries out `switchover` and `restart` through Patroni's REST API. The primary's Patroni has the pools held before it stops.
#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/change_rules.hpp"
#include "supervisor/daemon/postgres/patroni_answer.hpp"
#include "supervisor/daemon/status/report/report.hpp"
#include "supervisor/daemon/status/status_answers.hpp"

namespace fluxpg::runtime {

namespace {

constexpr const char* kChangeTopic = "planned-change";
constexpr Duration kChangeLooks = milliseconds(500);
constexpr Duration kWaitToBegin = seconds(30);
constexpr Duration kWaitForStep = minutes(5);  // a checkpoint, or a standby's replay after its start

class PlannedChanges final : public Service {
 public:
  explicit PlannedChanges(const Surroundings& around) : around_(around), context_(around.context) {}

  std::optional<StatusReply> answer(const StatusRequest& request) override {
    if (request.verb != "switchover" && request.verb != "restart") return std::nullopt;
    const std::string argument = request.args.empty() ? "" : request.args.front();
    StatusReply reply{kExitDegraded, "This node knows of no " + request.verb + ". Its daemon may have restarted: see `fluxpgctl status`."};
    if (argument != "--progress") {
      reply = begin(request.verb, argument);
    } else if (request.verb == change_.verb) {
      reply = progress_;
    }
    if (request.json) {
      const char* state = reply.exit == 0 ? "done" : reply.exit == kUnderWay ? "under way" : "failed";
      reply.body = nlohmann::json{{"state", state}, {"detail", reply.body}}.dump(1, ' ', false, nlohmann::json::error_handler_t::replace);
    }
    return reply;
  }

  void describe(supervisor::NodeStatus& status) const override {
    if (progress_.exit == kUnderWay) status.doing.push_back({"a planned " + change_.verb, change_.waits_for});
  }

 private:
  using Members = std::vector<PatroniMember>;
  struct Change {
    std::string verb;
    std::string argument;
    TimePoint deadline;
    std::string waits_for = {};
    std::string old_primary = {};  // set when the first step begins
    std::deque<RestartStep> steps = {};
    std::size_t restarts = 0;
  };

  StatusReply begin(const std::string& verb, std::string argument) {
    const supervisor::NodeStatus status = around_.status();
    if (verb == "restart" && !argument.empty() && argument != "--pending") return {kExitUsage, "restart takes `--pending` or nothing."};
    if (verb == "switchover" && !argument.empty()) {
      const auto named = std::ranges::find_if(status.members, [&](const supervisor::MemberRow& member) {
        return report::is_called(status, argument, member.name) || member.endpoint.starts_with(argument + ":");
      });
      if (named == status.members.end())
        return {kExitUnknownMember, "No node is called \"" + argument + "\": `fluxpgctl members` shows them."};
      argument = named->name;
    }
    if (progress_.exit == kUnderWay && verb == change_.verb && argument == change_.argument) return progress_;
    if (!changing_nodes().empty()) return {kExitDegraded, "Another switchover or restart is under way. Try again when it has ended."};
    change_ = {verb, argument, context_.now().boot + kWaitToBegin};
    progress_ = {kUnderWay, ""};
    around_.board.post(kChangeTopic, nlohmann::json(verb).dump());
    context_.later(kChangeLooks, [this] { read_cluster(); });  // time to hear of a change that began at the same moment
    return progress_;
  }

  std::vector<Posting> changing_nodes() const { return around_.board.read(kChangeTopic, seconds(5)); }

  void end(int exit, const std::string& sentence) {
    progress_ = {exit, sentence};
    context_.log.write(exit == 0 ? Level::kInfo : Level::kWarning, sentence);
    around_.board.post(kChangeTopic, "");
  }

  void fail(const std::string& why) {
    end(kExitDegraded, "The " + change_.verb + (change_.old_primary.empty() ? " did not begin: " : " did not finish: ") + why + ".");
  }

  void show(const std::string& what) {
    change_.waits_for = what;
    progress_.body = "Waiting for " + what + ".";
  }

  void wait_for(const std::string& what) {
    if (context_.now().boot > change_.deadline) return fail("it waited in vain for " + what);
    show(what);
    context_.later(kChangeLooks, [this] { read_cluster(); });
  }

  http::Request addressed(const PatroniMember& member, const std::string& path, http::Request own) const {
    if (member.name == around_.self.name) return own;
    own.url = "https://" + to_text(member.api) + path;
    own.resolve_to.clear();
    own.tls = ask_other_patroni(context_.settings, member.api, own.deadline).tls;
    return own;
  }

  void read_cluster() {
    if (changing_nodes().front().node != around_.status().self) return fail("another node began a change at the same time");
    context_.http.start(ask_own_patroni(context_.settings, "/cluster", seconds(5)), [this](const http::Result& result) {
      if (!result || result->status != 200) return wait_for("Patroni on " + around_.self.name + " to answer");
      members_ = patroni_members(result->body);
      const auto found = std::ranges::find_if(members_, &PatroniMember::leads);
      if (found == members_.end()) return wait_for("a primary");
      const http::Request request = addressed(*found, "/patroni", ask_own_patroni(context_.settings, "/patroni", seconds(5)));
      context_.http.start(request, [this, found](const http::Result& primary) {
        note_replication(members_, primary ? primary->body : "", context_.settings.synchronous != "off");
        if (!found->ready) return wait_for(found->name + " to run as the primary");
        change_.verb == "restart" ? restart_next(*found) : switch_over(*found);
      });
    });
  }

  void post(const PatroniMember& member, const std::string& path, const nlohmann::json& body) {
    const http::Request request = addressed(member, path, tell_own_patroni(context_.settings, path, body.dump(), kWaitForStep));
    context_.http.start(request, [this, name = member.name](const http::Result& result) {
      if (!result) return fail("Patroni on " + name + " did not answer: " + result.error().message);
      const bool skipped = result->body == "restart conditions are not satisfied";
      const bool goes_on = result->body.ends_with("status unknown") || result->body.ends_with("still starting");
      if (result->status == 401) return fail(name + " has another POSTGRES_SUPERUSER_PASSWORD");
      if (result->status != 200 && !skipped && !goes_on) return fail("Patroni on " + name + " says: " + result->body.substr(0, 200));
      if (!skipped) ++change_.restarts;
      change_.deadline = context_.now().boot + kWaitForStep;
      read_cluster();
    });
  }

  void switch_over(const PatroniMember& primary) {
    const std::string& wanted = change_.argument;
    if (primary.name == change_.old_primary) return wait_for(primary.name + " to hand over");
    if (primary.name == wanted || (wanted.empty() && !change_.old_primary.empty())) return end(0, primary.name + " is the primary.");
    if (!change_.old_primary.empty()) return fail(primary.name + " became the primary instead of " + wanted);
    if (members_.size() == 1) return fail("there is no standby");
    const std::string candidate = next_primary(members_, around_.status(), wanted);
    if (candidate.empty()) return wait_for((wanted.empty() ? "a standby" : wanted) + " to catch up with the primary");
    change_.old_primary = primary.name;
    show(candidate + " to take over from " + primary.name);
    post({around_.self.name}, "/switchover", {{"leader", primary.name}, {"candidate", candidate}});
  }

  // The primary restarts in its place. That needs no election, and only so can it take a lower limit.
  void restart_next(const PatroniMember& primary) {
    const auto late = std::ranges::find_if_not(members_, &PatroniMember::ready);
    if (late != members_.end()) return wait_for(late->name + " to catch up with the primary");
    if (std::exchange(change_.old_primary, primary.name).empty()) change_.steps = restart_steps(members_, !change_.argument.empty());
    if (change_.steps.empty())
      return end(0, change_.restarts == 0 ? "No node needs a restart." : "PostgreSQL has restarted, and all standbys stream.");
    for (const RestartStep& step : change_.steps) {
      if (std::ranges::count(members_, step.name, &PatroniMember::name) == 0) return wait_for(step.name + " to come back");
    }
    const RestartStep step = change_.steps.front();
    change_.steps.pop_front();
    show(step.name + (step.if_pending ? " to restart, if a setting needs that" : " to restart"));
    post(*std::ranges::find(members_, step.name, &PatroniMember::name), "/restart",
         step.if_pending ? nlohmann::json{{"restart_pending", true}} : nlohmann::json{{"timeout", to_ms(kWaitForStep) / 1000}});
  }

  const Surroundings& around_;
  const Context& context_;
  Change change_{};
  Members members_;
  StatusReply progress_;
};

}  // namespace

std::unique_ptr<Service> make_planned_changes(const Surroundings& around) { return std::make_unique<PlannedChanges>(around); }

}  // namespace fluxpg::runtime
