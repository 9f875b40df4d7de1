#include "simulation/harness/containers/observer.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <fstream>
#include <memory>
#include <sstream>

#include "simulation/harness/containers/containers.hpp"
#include "simulation/harness/containers/processes.hpp"

namespace fluxpg::harness {

namespace {
constexpr Duration kBetweenLooks = milliseconds(250);
constexpr Duration kConfirmationHolds = seconds(2);
constexpr int kLooksPerPatroni = 3;  // its answers cost so much that they would lengthen the outage
constexpr int kLateAnswers = 3;      // a single late answer only means a busy machine
constexpr int kAnswersWithoutIt = 3;  // a single answer may be slightly older than the one before

// Reads "failover took 2.10 s: notice 1.00 s, promise 0.12 s". Empty for any other line.
FailoverParts parts_in(const std::string& line) {
  const std::size_t colon = line.find(':', line.find(" failover took "));
  FailoverParts parts;
  if (colon == std::string::npos)
    return parts;
  std::istringstream words(line.substr(colon + 1));
  double time = 0;
  for (std::string name, unit; words >> name >> time >> unit;)
    parts.emplace_back(name, time);
  return parts;
}
}  // namespace

Observer::Observer(const Machines& machines,
                   std::map<std::string, std::vector<std::string>> phrases)
    : machines_(machines), phrases_(std::move(phrases)), views_(machines.size()) {
  for (std::size_t node = 0; node < machines.size(); ++node)
    threads_.emplace_back([this, node] { watch(node); });
}

Observer::~Observer() {
  ended_ = true;
  for (std::thread& thread : threads_)
    thread.join();
}

// The thread enters the network of each new container of its node. Connections from the old one are
// useless there.
void Observer::watch(std::size_t node) {
  pid_t inside = 0;
  std::unique_ptr<http::Client> client;
  LogPosition log;
  int unanswered_by_etcd = 0, unanswered_by_patroni = 0;
  std::optional<PatroniAnswer> patroni;
  for (int look = 0; !ended_; ++look) {
    const pid_t init = machines_[node].init;
    NodeView seen;
    seen.init = init;
    if (init != inside) {
      client = std::make_unique<http::Client>();
      inside = enter_network(init) ? init : 0;
    }
    const std::vector<Process> processes =
        inside == 0 ? std::vector<Process>{} : processes_of(inside);
    seen.container = !processes.empty();
    for (const Process& process : processes) {
      seen.etcd_runs = seen.etcd_runs || process.is("etcd");
      seen.postgres_runs = seen.postgres_runs || process.is("postgres");
      seen.frozen = seen.frozen || process.state == 'T';
      if (process.state == 'T')
        continue;
      seen.daemon = seen.daemon || process.is("fluxpgd");
      seen.patroni = seen.patroni || process.is("patroni");
    }
    if (seen.container) {
      seen.etcd = ask_etcd(*client, kApp);
      if (look % kLooksPerPatroni == 0 ||
          (unanswered_by_patroni > 0 && unanswered_by_patroni < kLateAnswers))
        patroni = ask_patroni(*client);
      if (!seen.postgres_runs)
        patroni.reset();
      seen.postgres = patroni;
      seen.says = ask_daemon(inside);
      read_log(inside, log);
    }
    {
      const std::lock_guard lock(mutex_);
      seen.identity = seen.etcd && seen.etcd->self != 0
                          ? std::make_optional(std::make_pair(seen.etcd->cluster, seen.etcd->self))
                          : views_[node].identity;
      seen.system_id = seen.postgres && !seen.postgres->system_id.empty() ? seen.postgres->system_id
                                                                          : views_[node].system_id;
      const bool named = seen.says && !seen.says->name.empty();
      seen.node_id = named ? seen.says->node_id : views_[node].node_id;
      seen.name = named ? seen.says->name : views_[node].name;
      if (seen.etcd)
        look_at_cluster(*seen.etcd);
      unanswered_by_etcd = seen.etcd || !seen.etcd_runs ? 0 : unanswered_by_etcd + 1;
      if (unanswered_by_etcd > 0 && unanswered_by_etcd < kLateAnswers)
        seen.etcd = views_[node].etcd;
      unanswered_by_patroni = seen.postgres || !seen.postgres_runs ? 0 : unanswered_by_patroni + 1;
      if (unanswered_by_patroni > 0 && unanswered_by_patroni < kLateAnswers)
        seen.postgres = views_[node].postgres;
      views_[node] = std::move(seen);
    }
    std::this_thread::sleep_for(kBetweenLooks);
  }
}

// Accepts only answers that a majority confirmed. An isolated etcd shows an old state, and one
// without a majority may show changes that were never committed.
void Observer::look_at_cluster(const EtcdAnswer& answer) {
  if (answer.founded)
    founded_.insert(answer.cluster);
  if (!answer.by_quorum)
    return;
  confirmed_ = std::chrono::steady_clock::now();
  if (cluster_ && cluster_->cluster == answer.cluster && cluster_->revision > answer.revision)
    return;
  if (cluster_ && cluster_->cluster != answer.cluster)
    missing_.clear();
  for (const EtcdMember& member : answer.members) {
    if (!member.learner)
      missing_[member.id] = 0;
  }
  for (auto& [voter, times] : missing_)
    times += answer.find(voter) == nullptr ? 1 : 0;
  cluster_ = answer;
}

void Observer::read_log(pid_t init, LogPosition& position) {
  const std::string path =
      "/proc/" + std::to_string(init) + "/root/var/log/supervisor/updater.out.log";
  struct stat file {};
  if (::stat(path.c_str(), &file) != 0)
    return;
  if (file.st_ino != position.file || file.st_size < position.offset)
    position = {file.st_ino, 0};
  std::ifstream in(path);
  in.seekg(position.offset);
  // An incomplete line is read again next time.
  for (std::string line; std::getline(in, line) && !in.eof();) {
    position.offset = in.tellg();
    const std::lock_guard lock(mutex_);
    if (FailoverParts parts = parts_in(line); !parts.empty())
      failovers_.push_back(std::move(parts));
    for (const auto& [event, phrases] : phrases_) {
      for (const std::string& phrase : phrases) {
        if (line.find(" " + phrase) != std::string::npos)
          ++events_[event];
      }
    }
  }
}

NodeView Observer::view(std::size_t node) const {
  const std::lock_guard lock(mutex_);
  if (views_[node].init == machines_[node].init)
    return views_[node];
  NodeView unseen;  // the container has ended or started since the last look
  unseen.identity = views_[node].identity;
  unseen.system_id = views_[node].system_id;
  unseen.node_id = views_[node].node_id;
  unseen.name = views_[node].name;
  return unseen;
}

std::optional<EtcdAnswer> Observer::cluster() const {
  const std::lock_guard lock(mutex_);
  return cluster_;
}

bool Observer::writable() const {
  const std::lock_guard lock(mutex_);
  return cluster_ && std::chrono::steady_clock::now() - confirmed_ < kConfirmationHolds;
}

std::uint64_t Observer::happened(const std::string& event) const {
  const std::lock_guard lock(mutex_);
  const auto found = events_.find(event);
  return found == events_.end() ? 0 : found->second;
}

std::set<std::uint64_t> Observer::founded_clusters() const {
  const std::lock_guard lock(mutex_);
  return founded_;
}

std::vector<FailoverParts> Observer::failovers() const {
  const std::lock_guard lock(mutex_);
  return failovers_;
}

std::size_t Observer::removed_voters() const {
  const std::lock_guard lock(mutex_);
  const auto gone = [](const auto& voter) { return voter.second >= kAnswersWithoutIt; };
  return static_cast<std::size_t>(std::count_if(missing_.begin(), missing_.end(), gone));
}

}  // namespace fluxpg::harness
