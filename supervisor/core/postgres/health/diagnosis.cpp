#include "supervisor/core/postgres/health/diagnosis.hpp"

#include <format>
#include <vector>

namespace fluxpg::supervisor::health {

namespace {

// A working WAL sender ends this soon after wal_sender_timeout.
constexpr Duration kSenderEnds = seconds(2);
// A replay that tries the same record again and again sleeps in between, so it never works for so
// long at a stretch.
constexpr Duration kReplayIsAtWork = seconds(10);
constexpr Duration kLongestRecord = minutes(60);  // after that, it probably spins or hangs

// Whether another primary would help.
enum class Cure : std::uint8_t {
  kNone,
  kPerhaps,
  kFailover
};

struct Symptom {
  std::string text;
  Duration length{};
  Cure cure = Cure::kNone;
};
using Symptoms = std::vector<Symptom>;

void add_wait(Symptoms& out, const std::string& text, Duration length, Cure cure) {
  if (length >= kTooLong)
    out.push_back({text + " for " + whole_seconds(length), length, cure});
}

// A device that still completes writes is slow, and would be as slow on the next node under the
// same load.
Cure cure_of_stall(const Findings& f, TimePoint now, Duration patience) {
  if (!f.device_counts)
    return Cure::kPerhaps;
  return now - f.device_wrote_at < patience * 3 / 4 ? Cure::kPerhaps : Cure::kFailover;
}

void examine_disk(const Findings& f, TimePoint now, Duration patience, Symptoms& out) {
  const Duration length = f.disk_waits.length(now);
  if (!f.disk_error.empty())
    return out.push_back({"its disk cannot be written: " + f.disk_error, length, Cure::kFailover});
  add_wait(out, "its disk has not answered", std::min(length, now - f.flushed_at),
           cure_of_stall(f, now, patience));
}

void examine_login(const Findings& f, TimePoint now, Symptoms& out) {
  if (f.postmaster_answers && f.stopped.empty()) {
    add_wait(out, "new sessions have waited, probably behind a lock on a catalog,",
             f.login_waits.length(now), Cure::kNone);
  } else {
    add_wait(out, "PostgreSQL has not answered a new session", f.login_waits.length(now),
             Cure::kFailover);
  }
  if (f.login == Login::kAccepted || f.login == Login::kCrowded)
    return;
  const bool stays_down = f.login == Login::kDown && !f.restart_is_planned;
  const Cure cure = f.login == Login::kDamaged ? Cure::kFailover
                    : stays_down               ? Cure::kPerhaps
                                               : Cure::kNone;
  out.push_back(
      {"PostgreSQL takes no new session: " + f.login_error, f.login_fails.length(now), cure});
}

// Missing standbys never make a primary sick: a fence looks the same. Its own stuck WAL senders do.
void examine_senders(const Findings& f, Symptoms& out) {
  const Sample& s = f.sample;
  std::size_t confirming = 0;
  std::size_t stuck = 0;
  Duration stuck_for = Duration::max();
  for (const auto& [pid, at] : f.replied_at) {
    const Duration silence = f.sampled_at - at;
    if (f.stopped.contains(pid) ||
        (s.sender_timeout != Duration{} && silence > s.sender_timeout + kSenderEnds)) {
      ++stuck;
      stuck_for = std::min(stuck_for, silence);
    } else if (s.replies_every == Duration{} ||
               silence < std::max(kTooLong, s.replies_every) + kReplySlack) {
      ++confirming;
    }
  }
  if (confirming >= s.needed)
    return;
  if (confirming + stuck >= s.needed)
    return out.push_back({"its WAL senders hang", stuck_for, Cure::kFailover});
  out.push_back(
      {std::format("commits need {} of its standbys, and it hears {}", s.needed, confirming)});
}

void examine_commits(const Findings& f, TimePoint now, Duration patience, Symptoms& out) {
  add_wait(out, "its HAProxy has not answered", f.proxy_is_silent.length(now), Cure::kFailover);
  const Duration crowded =
      std::max(f.crowded.length(f.sampled_at),
               f.login == Login::kCrowded ? f.login_fails.length(now) : Duration{});
  add_wait(out, "all sessions (max_connections) have been in use", crowded, Cure::kNone);
  if (now - f.sampled_at > kTooLong + kReplySlack)
    return out.push_back({"PostgreSQL does not answer a query about its state"});
  add_wait(out, "it has not been able to write WAL", f.wal_stalls.length(f.sampled_at),
           f.stopped.empty() ? cure_of_stall(f, now, patience) : Cure::kFailover);
  if (f.sample.read_only)
    out.push_back({"default_transaction_read_only is on"});
  if (f.sample.out_of_ids)
    out.push_back(
        {"its transaction ids are used up. End old transactions, and run VACUUM in every "
         "database"});
  examine_senders(f, out);
  add_wait(out, "the standbys have not confirmed a commit", f.unconfirmed.length(f.sampled_at),
           Cure::kNone);
  // In a queue of commits, none is the oldest for long.
  if (f.sample.late_standbys > 0 &&
      f.sample.replies.size() < f.sample.needed + f.sample.late_standbys)
    out.push_back({"its standbys lag, so each commit waits for over 5 s"});
}

void add_stopped_process(const Findings& f, Report& out) {
  if (!f.stopped_proxy.empty())
    out.stopped = "program " + f.stopped_proxy;
  for (const auto& [process, kind] : f.stopped) {
    const bool matters_more = out.only_session_stopped && kind != kSessionProcess;
    if (!out.stopped.empty() && !matters_more)
      continue;
    out.stopped = std::format("{} process {}", kind, process);
    out.only_session_stopped = kind == kSessionProcess;
  }
}

void add_progress(const Findings& f, TimePoint now, Report& out) {
  const bool down = f.login == Login::kDown;
  out.work = f.progress.work;
  out.marks = f.progress.marks;
  out.done_mb = f.progress.done_bytes >> 20;
  out.total_mb = (down ? f.progress.total_bytes : f.sample.clone_bytes) >> 20;
  // One record can take minutes to arrive, or to be replayed. The position of the replay stays
  // meanwhile.
  if (!down && f.sample.replay_awaits_wal)
    out.marks["received"] = f.sample.flushed;
  const Duration at_work = f.replay_works.length(now);
  if (at_work >= kReplayIsAtWork && at_work < kLongestRecord)
    out.marks["replay"] = static_cast<std::uint64_t>(to_ms(at_work));
}

}  // namespace

Report diagnose(const Findings& f, TimePoint now, Duration patience) {
  Symptoms symptoms;
  examine_disk(f, now, patience, symptoms);
  examine_login(f, now, symptoms);
  Report out;
  out.answers =
      f.login != Login::kDown && f.login != Login::kDamaged && f.login_waits.length(now) < kTooLong;
  out.fit = symptoms.empty();
  out.busy = f.overloaded.length(f.sampled_at) >= kTooLong && now - f.sampled_at < kTooLong;
  if (f.primary)
    examine_commits(f, now, patience, symptoms);
  if (!symptoms.empty())
    out.fault = symptoms.front().text;
  if (!f.primary)
    return out;
  // Commits go on without these two, but WAL piles up, and asynchronous commits do not reach the
  // disk.
  add_wait(symptoms, "its checkpointer or WAL writer has been stopped",
           f.upkeep_is_stopped.length(now), Cure::kPerhaps);
  Duration ailing{};
  for (const Symptom& symptom : symptoms) {
    if (symptom.cure == Cure::kNone)
      continue;
    const Duration watched = std::min(symptom.length, now - f.awake_since);
    if (symptom.cure == Cure::kFailover)
      ailing = std::max(ailing, watched);
    if (out.sick.empty() &&
        watched >= patience * (symptom.cure == Cure::kFailover ? 1 : kLongPatience))
      out.sick = symptom.text;
  }
  out.ailing_ms = static_cast<std::uint32_t>(to_ms(std::chrono::floor<seconds>(ailing)));
  return out;
}

Report report_of(Findings& f, TimePoint now, Duration patience) {
  Report out = diagnose(f, now, patience);
  const bool down = f.login == Login::kDown;
  // A sick primary is not cured by going down.
  if (!down || !f.primary || !out.sick.empty())
    f.sick = out.sick;
  out.sick = f.sick;
  out.primary = f.primary;
  out.timeline = f.sample.timeline;
  out.login_is_damaged = f.login == Login::kDamaged;
  out.lacks_module = !down && f.sample.lacks_module;
  out.replay_is_held = !down && f.sample.replay_is_held;
  out.alone = out.primary && f.sample.needed == 0;
  out.received = down && !out.primary ? 0 : f.sample.flushed;
  out.replayed = down && !out.primary ? 0 : f.sample.replayed;
  out.down = down && f.disk_error.empty() && f.disk_waits.length(now) < kTooLong;
  out.streams = f.is_sampled && f.sample.streams && !f.has_stopped("walreceiver");
  out.refused_settings = down ? "" : f.refused_settings;
  out.ports = f.ports;
  add_stopped_process(f, out);
  add_progress(f, now, out);
  return out;
}

}  // namespace fluxpg::supervisor::health
