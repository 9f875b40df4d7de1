#include "supervisor/daemon/runtime/daemon.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/signalfd.h>

#include <algorithm>
#include <ctime>

#include "base/check.hpp"
#include "base/version.hpp"
#include "supervisor/daemon/config/weak_secret.hpp"
#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/os/state_file.hpp"
#include "supervisor/daemon/os/volume/damaged_files.hpp"
#include "supervisor/daemon/os/volume/reserve.hpp"
#include "supervisor/daemon/output/status/status_answers.hpp"

namespace fluxpg::daemon {

namespace {

constexpr Duration kExitPatience = seconds(2);
constexpr Duration kLastWords = milliseconds(100);  // time to send the announcement of the stop
constexpr Duration kDiskRetry = seconds(5);

// Rounds up, because waking too early would make the loop spin.
int poll_timeout(Duration wait) {
  const auto ms = std::chrono::ceil<milliseconds>(wait).count();
  return static_cast<int>(std::clamp<std::int64_t>(ms, 0, 60'000));
}

Duration read_clock(clockid_t clock) {
  timespec t{};
  ::clock_gettime(clock, &t);
  return std::chrono::seconds(t.tv_sec) + Duration(t.tv_nsec);
}

Now read_clocks() {
  return {TimePoint(read_clock(CLOCK_BOOTTIME)), SteadyPoint(read_clock(CLOCK_MONOTONIC)),
          WallPoint(read_clock(CLOCK_REALTIME))};
}

// Delivers SIGTERM and SIGINT. Call it before the first thread, because threads inherit the signal
// mask.
Descriptor stop_signals() {
  ::signal(SIGHUP, SIG_IGN);
  ::signal(SIGPIPE, SIG_IGN);
  sigset_t stop;
  ::sigemptyset(&stop);
  ::sigaddset(&stop, SIGTERM);
  ::sigaddset(&stop, SIGINT);
  CHECK(::pthread_sigmask(SIG_BLOCK, &stop, nullptr) == 0);
  Descriptor signals(::signalfd(-1, &stop, SFD_NONBLOCK | SFD_CLOEXEC));
  CHECK(signals.get() >= 0);
  return signals;
}

}  // namespace

Daemon::Daemon(const Settings& settings)
    : settings_(settings),
      log_(settings.log_level, settings.log_file, all_secrets(settings)),
      signals_(stop_signals()),
      context_{settings_,   log_,
               http_,       timers_,
               read_clocks, [this](supervisor::Input input) {
                 enqueue(inbox_, std::move(input)); }},
      supervisord_(http_, settings.supervisor_socket),
      address_(
          context_, [this](const AddressFinder::Found& found) { open_node(found); },
          [this](const std::string& sentence) { restart_because(sentence); }),
      disk_(log_, "This node can save its state to disk again.") {}

int Daemon::run() {
  begin();
  while (!exit_) {
    wait();
    work();
  }
  log_.write(Level::kInfo, "fluxpgd stops.");
  return *exit_;
}

void Daemon::begin() {
  make_room_to_start(settings_);
  const auto failure = open();
  if (failure && failure->exit != 0)
    return end(failure->exit, failure->sentence);
  disk_.set(failure ? failure->sentence : "");
  if (failure)
    return context_.later(kDiskRetry, [this] { begin(); });
  log_.write(Level::kInfo, std::string("fluxpgd ") + version() + " runs for the app " +
                               settings_.app + " as node " + to_text(identity_->id()) + ".");
  auto keys = derive_cluster_keys(settings_);
  if (!keys)
    return end(1, keys.error());
  keys_ = std::move(*keys);
  if (settings_.nodes.empty()) {
    address_.look();
  } else {
    find_entry();
  }
}

void Daemon::find_entry() {
  EntryFinder::Past past;
  for (const auto& peer : state_.peers)
    past.peers.insert(peer.address);
  for (const auto& voter : state_.voters()) {
    if (voter.node == identity_->id())
      past.address = voter.address;
  }
  list_ = std::make_unique<OwnList>(context_, identity_->id());
  entry_.emplace(context_, *list_, gossip_config(keys_), std::move(past),
                 [this](const auto& own) { address_.take(own); });
  entry_->look();
}

// Can be called again after a failure, and keeps what is open already.
// Writes the state file once before anything else happens. A disk that refuses it is noticed now,
// and not in the middle of the work.
std::optional<Daemon::Failure> Daemon::open() {
  const auto directory = make_directories(settings_.data_dir, 0700);
  if (!directory)
    return Failure{kExitBadConfiguration, directory.error()};
  auto lock = take_lock(settings_.data_dir + "/lock");
  if (!lock && lock.error().held)
    return Failure{1, lock.error().sentence};
  if (!status_) {
    auto status = StatusSocket::open(settings_.status_socket, [this](const StatusRequest& request) {
      return answer_status(request);
    });
    if (!status)
      return Failure{1, status.error()};
    status_ = std::move(*status);
  }
  if (!lock)
    return Failure{0, lock.error().sentence};
  auto state = load_state(settings_.data_dir + "/state.json", settings_.app);
  damage_ = damage_of_own_files(settings_);
  if (!damage_.empty()) {
    log_.write(
        Level::kError,
        damage_ +
            ". This node starts no program until it can join a healthy cluster as a new member.");
    state_.app = settings_.app;
    if (state)
      state_.peers = state->peers;
  } else {
    if (!state)
      return Failure{kExitBadConfiguration, state.error()};
    state_ = std::move(*state);
    if (const auto saved = save_state(settings_.data_dir + "/state.json", state_); !saved)
      return Failure{0, saved.error()};
  }
  auto identity = damage_.empty()
                      ? net::load_or_create_identity(settings_.data_dir + "/identity.key")
                      : temporary_identity(settings_);
  if (!identity)
    return Failure{kExitBadConfiguration, identity.error()};
  identity_ = std::move(*identity);
  lock_ = std::move(*lock);
  return std::nullopt;
}

std::string refuse_weak_secret(const Settings& settings, const std::string& address) {
  const std::string weak = is_public(address) ? weak_secret(settings) : "";
  const bool has_data = has_etcd_data(settings.etcd_data_dir).value_or(true) ||
                        has_postgres_data(settings.postgres_data_dir).value_or(true);
  return weak.empty() || has_data ? "" : weak_secret_sentence(weak, address, false);
}

void Daemon::open_node(const AddressFinder::Found& found) {
  if (const std::string refusal = refuse_weak_secret(settings_, found.address); !refusal.empty())
    return end(kExitBadConfiguration, refusal);
  if (const std::string weak = weak_secret(settings_); !weak.empty() && !is_public(found.address))
    log_.write(Level::kWarning,
               weak + " can be guessed. On a public address this node would not start with it.");
  auto node = Node::open(context_, supervisord_,
                         {found.address, found.listen, identity_.get(), keys_, state_,
                          settings_.data_dir + "/state.json", damage_,
                          [this](const StatusRequest& request) { return answer_status(request); },
                          list_.get(), [this](const std::string& why) { restart_because(why); }});
  if (!node)
    return end(1, node.error());
  node_ = std::move(*node);
}

// All announcements of this node have the old address, so the daemon restarts. supervisord starts
// it again, and etcd and PostgreSQL continue.
void Daemon::restart_because(const std::string& sentence) {
  if (stopping_)
    return;
  log_.write(Level::kWarning, sentence + ". fluxpgd restarts to use it.");
  stop_requested();
}

void Daemon::end(int exit, const std::string& sentence) {
  log_.write(Level::kError, sentence);
  exit_ = exit;
}

void Daemon::stop_requested() {
  if (stopping_ || !node_) {
    exit_ = 0;  // the second request stops at once
    return;
  }
  stopping_ = true;
  node_->prepare_stop([this] {
    context_.feed(supervisor::StopRequested{});
    context_.later(kExitPatience, [this] { exit_ = 0; });
  });
}

StatusReply Daemon::answer_status(const StatusRequest& request) {
  if (request.verb == "ca") {
    const auto certificate = read_file(postgres_tls(settings_).ca);  // written before node_ exists
    return certificate ? StatusReply{0, *certificate}
                       : StatusReply{kExitDegraded, certificate.error()};
  }
  if (!node_) {
    if (!disk_.sentence().empty())
      return answer_while_starting(request, settings_.app, disk_.sentence());
    const std::string why =
        address_.trouble().empty() ? "it does not know its own address yet." : address_.trouble();
    return answer_while_starting(request, settings_.app, why);
  }
  if (auto reply = node_->ask_outputs(request))
    return std::move(*reply);
  return answer(request, node_->snapshot(), *identity_,
                [this](supervisor::OperatorCommand says) { context_.feed(std::move(says)); });
}

// Waits for the next event, and remembers which parts have something to do. Calling every part
// after each event would be a tenth of an idle daemon's work.
void Daemon::wait() {
  signalled_ = asked_ = gossiped_ = false;
  if (!inbox_.empty() && node_)
    return;
  std::vector<pollfd> fds = {{signals_.get(), POLLIN, 0}};
  for (const auto& w : http_.waits()) {
    fds.push_back(
        {w.fd, static_cast<short>((w.readable ? POLLIN : 0) | (w.writable ? POLLOUT : 0)), 0});
  }
  const std::size_t awaited = fds.size();
  for (const auto& [fd, wait] : timers_.waits())
    fds.push_back({fd, wait.events, 0});
  const auto status = static_cast<std::ptrdiff_t>(fds.size());
  for (const pollfd& fd : status_->waits())
    fds.push_back(fd);
  const auto status_end = static_cast<std::ptrdiff_t>(fds.size());
  TimePoint next = std::min(timers_.next(), status_->next_deadline());
  if (node_) {
    for (const int fd : node_->descriptors())
      fds.push_back({fd, POLLIN, 0});
    next = std::min(next, node_->next_deadline());
  }
  const TimePoint now = read_clocks().boot;
  Duration timeout = next == kNever ? Duration(minutes(1)) : next - now;
  if (const auto http = http_.timeout())
    timeout = std::min(timeout, *http);
  if (::poll(fds.data(), fds.size(), poll_timeout(timeout)) <= 0)
    return;
  signalled_ = fds.front().revents != 0;
  const auto ready = [](const pollfd& fd) { return fd.revents != 0; };
  asked_ = std::any_of(fds.begin() + status, fds.begin() + status_end, ready);
  gossiped_ = std::any_of(fds.begin() + status_end, fds.end(), ready);
  for (std::size_t i = awaited; i < static_cast<std::size_t>(status); ++i) {
    if (ready(fds[i]))
      timers_.ready(fds[i].fd);
  }
}

void Daemon::work() {
  signalfd_siginfo received{};
  while (signalled_ && ::read(signals_.get(), &received, sizeof(received)) > 0)
    stop_requested();
  http_.drive();
  const TimePoint now = read_clocks().boot;
  timers_.run(now);
  if (node_)
    node_->drive(inbox_, gossiped_);
  if (asked_ || status_->next_deadline() <= now)
    status_->drive(now);
  if (!node_)
    return;
  if (node_->failed())
    exit_ = 1;
  if (stopping_ && node_->stopped() && !ending_) {
    ending_ = true;
    context_.later(kLastWords, [this] { exit_ = 0; });
  }
}

}  // namespace fluxpg::daemon
