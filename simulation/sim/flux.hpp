// The Flux API with its faults: several backends with different rows, and wrong or missing answers.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/random.hpp"
#include "discovery/types.hpp"

namespace fluxpg::simulation {

// Answers with a wrong text. The daemon's own parser reads them.
enum class Lie : std::uint8_t {
  kStatusError,  // HTTP 200, {"status":"error"}, "data" is an object
  kTruncated,    // the correct answer, cut off
  kHtml,         // error page of a proxy with HTTP 200
  kHttp502,
  kDuplicates,  // each row as 1.2.3.4 and as 1.2.3.4:16127
  kForeignRow,  // one row belongs to another app
  kBadRow,      // one row has no address
  kNotAList,    // "data" is null
  kNotText,     // not valid UTF-8
  kTooMany,     // thousands of rows
};

class Flux {
 public:
  Flux(std::string app, std::size_t backends) : app_(std::move(app)), backends_(backends) {}

  void list(const std::string& address) {
    for (std::size_t i = 0; i < backends_.size(); ++i)
      list_on(i, address);
  }
  void unlist(const std::string& address) {
    for (std::size_t i = 0; i < backends_.size(); ++i)
      unlist_on(i, address);
    running_since_.erase(address);
  }
  void list_on(std::size_t backend, const std::string& address) {
    // Unless it is told otherwise, a row is old, but younger than all before it.
    running_since_.try_emplace(address, WallPoint(seconds(++listings_)));
    if (!backends_.at(backend).stale)
      backends_[backend].rows.insert(address);
  }
  void unlist_on(std::size_t backend, const std::string& address) {
    if (!backends_.at(backend).stale)
      backends_[backend].rows.erase(address);
  }
  void set_running_since(const std::string& address, WallPoint since) {
    running_since_[address] = since;
  }
  // This backend tells another number of instances, and takes the oldest rows for the newest.
  // nullopt: it tells the truth again.
  void mislead_on(std::size_t backend, std::optional<std::uint32_t> instances) {
    backends_.at(backend).wrong_instances = instances;
    most_claimed_ = std::max(most_claimed_, instances.value_or(0));
  }
  std::uint32_t most_instances_claimed() const { return most_claimed_; }
  // This backend never lists the address.
  void hide_on(std::size_t backend, const std::string& address) {
    backends_.at(backend).hidden.insert(address);
  }
  void unhide_on(std::size_t backend, const std::string& address) {
    backends_.at(backend).hidden.erase(address);
  }
  // This backend keeps its old list. Afterwards it gets the list of the others.
  void stop_updating(std::size_t backend) { backends_.at(backend).stale = true; }
  void go_on_updating(std::size_t backend) {
    backends_.at(backend).stale = false;
    for (const Backend& other : backends_) {
      if (!other.stale && &other != &backends_[backend])
        backends_[backend].rows = other.rows;
    }
  }
  // All requests get this fault until it ends.
  void fail(std::optional<discovery::Fault> fault) { fault_ = fault; }
  void fail_on(std::size_t backend, std::optional<discovery::Fault> fault) {
    backends_.at(backend).fault = fault;
  }
  void lie(std::optional<Lie> lie) { lie_ = lie, told_.clear(); }
  // Each answer has only this many rows, in a random selection.
  void truncate(std::optional<std::size_t> rows) { truncate_ = rows; }
  // Answers are this old when they arrive.
  void slow_down(Duration by) { slowness_ = by; }
  Duration slowness() const { return slowness_; }
  // Ends all faults and removes all rows.
  void reset() { *this = Flux(app_, backends_.size()); }
  std::size_t backends() const { return backends_.size(); }
  // True if answers may differ from the real list.
  bool misleads() const { return truncate_ || slowness_ > Duration::zero() || fault_ || lie_; }
  bool lists(std::size_t backend, const std::string& address) const {
    return backends_[backend].rows.count(address) > 0 &&
           backends_[backend].hidden.count(address) == 0;
  }

  discovery::Answer ask(Random& random) const {
    const std::size_t index = random.below(backends_.size());
    const Backend& backend = backends_[index];
    const std::string name = "server" + std::to_string(index);
    const auto fault = fault_ ? fault_ : backend.fault;
    if (fault)
      return discovery::Bad{name, *fault, "injected"};
    std::vector<discovery::Row> rows;
    for (const std::string& address : backend.rows) {
      if (backend.hidden.count(address) == 0)
        rows.push_back({address, 16127, running_since(address, backend)});
    }
    while (truncate_ && rows.size() > *truncate_)
      rows.erase(rows.begin() + static_cast<std::ptrdiff_t>(random.below(rows.size())));
    if (lie_) {  // keep the result, so that a thousand equal rows are parsed only once
      const auto [told, added] = told_.try_emplace({name, rows});
      if (added)
        told->second = as_text(*lie_, name, rows);
      return told->second;
    }
    if (rows.empty())
      return discovery::Bad{name, discovery::Fault::kEmpty, "a well-formed empty list"};
    return discovery::Good{name, std::move(rows)};
  }
  // From now on this backend gives every specification. Otherwise it is the one that gave the list.
  void pin_specification(std::size_t backend) { pinned_ = "server" + std::to_string(backend); }
  std::string backend_of_specification(const discovery::Answer& list) const {
    return pinned_.value_or(std::visit([](const auto& each) { return each.backend; }, list));
  }
  // The number of instances in the specification; nullopt: no answer.
  std::optional<std::uint32_t> instances(std::uint32_t really, const std::string& backend) const;

 private:
  struct Backend {
    std::set<std::string> rows;
    std::set<std::string> hidden;
    bool stale = false;
    std::optional<discovery::Fault> fault;
    std::optional<std::uint32_t> wrong_instances;
  };
  // A misleading backend mirrors the dates at the start of the simulation.
  WallPoint running_since(const std::string& address, const Backend& backend) const {
    const auto known = running_since_.find(address);
    const Duration since =
        known == running_since_.end() ? Duration{} : known->second.time_since_epoch();
    return WallPoint(backend.wrong_instances ? seconds(3'600'000'000) - since : since);
  }
  discovery::Answer as_text(Lie lie, const std::string& backend,
                            const std::vector<discovery::Row>& rows) const;

  std::string app_;
  std::vector<Backend> backends_;
  std::map<std::string, WallPoint> running_since_;
  std::optional<std::string> pinned_;
  std::int64_t listings_ = 0;
  std::uint32_t most_claimed_ = 0;
  std::optional<discovery::Fault> fault_;
  std::optional<Lie> lie_;
  mutable std::map<std::pair<std::string, std::vector<discovery::Row>>, discovery::Answer> told_;
  std::optional<std::size_t> truncate_;
  Duration slowness_{};
};

}  // namespace fluxpg::simulation
