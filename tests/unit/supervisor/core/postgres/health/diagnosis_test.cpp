#include "supervisor/core/postgres/health/diagnosis.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>

namespace fluxpg::supervisor::health {
namespace {

// An idle primary with two standbys, whose WAL senders are the processes 1 and 2.
struct Patient {
  Findings f;
  Sample next;
  TimePoint now{minutes(60)};

  Report second(const std::function<void(Patient&)>& fault) {
    now += seconds(1);
    next.timeline = next.needed = 1;
    next.sender_timeout = seconds(10);
    next.replies_every = seconds(2);
    next.replies[1] = next.replies[2] = whole_seconds(now.time_since_epoch());
    f.login = Login::kAccepted;
    fault(*this);
    f.take(now, next);
    return diagnose(f, now, seconds(8));
  }
  void begin(ConditionTimer& timer) const { timer.set(true, now); }
  void refuse(const char* state) { f.login = login_from(state), begin(f.login_fails); }
  void silence() { next.replies[1] = next.replies[2] = "long ago"; }
};

constexpr int kNot = -1;
struct Course {
  const char* name;
  int fault_after;
  int sick_after;
  std::function<void(Patient&)> fault;
};

void expect_courses(const std::vector<Course>& courses) {
  for (const Course& course : courses) {
    Patient patient;
    int fault = kNot;
    int sick = kNot;
    for (int second = 0; second < 600; ++second) {
      const Report diagnosis = patient.second(course.fault);
      if (fault == kNot && !diagnosis.fault.empty()) fault = second;
      if (sick == kNot && !diagnosis.sick.empty()) sick = second;
    }
    EXPECT_EQ(fault, course.fault_after) << course.name;
    EXPECT_EQ(sick, course.sick_after) << course.name;
  }
}

TEST(Diagnosis, ComputingSessionsMakeItBusyButNotSick) {
  expect_courses({{"computing sessions", kNot, kNot, [](Patient& p) { p.next.computing = 200; }}});
  Patient patient;
  patient.f.cores = 2;
  const auto is_busy_after = [&patient](int length, std::size_t computing) {
    Report last;
    for (int second = 0; second < length; ++second) last = patient.second([computing](Patient& p) { p.next.computing = computing; });
    return last.busy;
  };
  EXPECT_FALSE(is_busy_after(60, 19));
  EXPECT_FALSE(is_busy_after(5, 20));
  EXPECT_TRUE(is_busy_after(1, 20));
  EXPECT_FALSE(is_busy_after(1, 0));
}

TEST(Diagnosis, DeviceWithoutCountersMayBeBusy) {
  expect_courses({{"stall on btrfs", 5, 48, [](Patient& p) { p.begin(p.f.disk_waits), p.f.device_counts = false; }}});
}

TEST(Diagnosis, FaultOfTheNodeMakesItSick) {
  expect_courses({
      {"frozen postmaster", 5, 8, [](Patient& p) { p.begin(p.f.login_waits); }},
      {"frozen disk", 5, 8, [](Patient& p) { p.begin(p.f.disk_waits); }},
      {"read-only disk", 0, 8, [](Patient& p) { p.begin(p.f.disk_waits), p.f.disk_error = "Read-only file system"; }},
      {"damaged catalog", 0, 8, [](Patient& p) { p.refuse("XX001"); }},
      {"frozen proxy", 5, 8, [](Patient& p) { p.begin(p.f.proxy_is_silent); }},
      {"stopped senders", 0, 8, [](Patient& p) { p.silence(), p.f.stopped[1] = p.f.stopped[2] = "walsender"; }},
      {"senders that outlive their timeout", 7, 13, [](Patient& p) { p.silence(); }},
      {"stopped holder of the WAL lock", 5, 8,
       [](Patient& p) { p.next.waits_for_wal = true, p.f.device_wrote_at = p.now, p.f.stopped[9] = "backend"; }},
  });
}

TEST(Diagnosis, WhatMayBeWorkGetsMorePatience) {
  expect_courses({
      {"slow disk", 5, 48, [](Patient& p) { p.begin(p.f.disk_waits), p.next.waits_for_wal = true, p.f.device_wrote_at = p.now; }},
      {"crash recovery", 0, 48, [](Patient& p) { p.refuse("57P03"); }},
      {"stopped checkpointer", kNot, 48, [](Patient& p) { p.begin(p.f.upkeep_is_stopped); }},
  });
}

TEST(Diagnosis, BusyIsNeverSick) {
  expect_courses({
      {"idle", kNot, kNot, [](Patient&) {}},
      {"large COPY", kNot, kNot, [](Patient& p) { p.begin(p.f.disk_waits), p.next.waits_for_wal = true, ++p.next.flushed; }},
      {"slow link", kNot, kNot, [](Patient& p) { p.next.unconfirmed += "1"; }},
      {"one of two senders stopped", kNot, kNot, [](Patient& p) { p.next.replies[1] = "long ago", p.f.stopped[1] = "walsender"; }},
      {"very slow link", 5, kNot, [](Patient& p) { p.next.unconfirmed = "740"; }},
      {"one standby lags", kNot, kNot, [](Patient& p) { p.next.unconfirmed += "1", p.next.late_standbys = 1; }},
      {"both standbys lag", 0, kNot, [](Patient& p) { p.next.unconfirmed += "1", p.next.late_standbys = 2; }},
      {"fenced", 0, kNot, [](Patient& p) { p.next.replies.clear(); }},
      {"no session for the application", 5, kNot, [](Patient& p) { p.next.crowded = true; }},
      {"no session at all", 5, kNot, [](Patient& p) { p.refuse("53300"); }},
      {"locked catalog", 5, kNot, [](Patient& p) { p.begin(p.f.login_waits), p.f.postmaster_answers = true; }},
      {"wrong pg_hba.conf", 0, kNot, [](Patient& p) { p.refuse("28000"); }},
      {"read-only by a setting", 0, kNot, [](Patient& p) { p.next.read_only = true; }},
      {"wraparound", 0, kNot, [](Patient& p) { p.next.out_of_ids = true; }},
      {"machine that stands still", 5, kNot, [](Patient& p) { p.begin(p.f.login_waits), p.f.awake_since = p.now; }},
      {"standby", 5, kNot, [](Patient& p) { p.begin(p.f.disk_waits), p.next.timeline = 0; }},
  });
}

TEST(Diagnosis, OldSampleProvesNoCommit) {
  Patient patient;
  patient.second([](Patient&) {});
  EXPECT_THAT(diagnose(patient.f, patient.now + seconds(7), seconds(8)).fault, ::testing::HasSubstr("does not answer"));
}

TEST(Diagnosis, PlannedRestartIsNoSickness) {
  expect_courses({
      {"down", 0, 48, [](Patient& p) { p.refuse("57P03"); }},
      {"restarts", 0, kNot, [](Patient& p) { p.refuse("57P03"), p.f.restart_is_planned = true; }},
      {"restarts on a frozen disk", 5, 8, [](Patient& p) { p.begin(p.f.disk_waits), p.f.restart_is_planned = true; }},
  });
}

}  // namespace
}  // namespace fluxpg::supervisor::health
