#include "supervisor/core/etcd/membership/eviction_pause.hpp"

namespace fluxpg::supervisor {

namespace {
// Later, the operator may have given another command elsewhere.
constexpr Duration kRequestLasts = minutes(10);
constexpr Duration kWriteAgain = seconds(5);
}  // namespace

// A resume ends only the current pause, not a later one from another node. If etcd cannot be read
// now, it ends the first pause that is read.
void EvictionPause::request(const Now& now, const Observation& observed, bool paused) {
  request_ = Request{paused, {}, now.boot, TimePoint{}};
  if (paused) {
    request_->replaces = 0;
  } else if (observed.view.keys_are_current(now) && observed.view.paused()) {
    request_->replaces = observed.view.paused_create_revision();
  }
}

void EvictionPause::tick(const Now& now, const Observation& observed, Effects& out) {
  if (!request_)
    return;
  if (now.boot - request_->at > kRequestLasts) {
    out.warn(std::string("etcd took nothing for ten minutes: evictions are not ") +
             (request_->paused ? "paused" : "resumed"));
    return request_.reset();
  }
  const EtcdView& view = observed.view;
  if (!view.keys_are_current(now) || now.boot < request_->retry_at)
    return;
  const bool nothing_to_end = !request_->paused && !view.paused();
  if (nothing_to_end && now.boot - request_->at < kWriteAgain)
    return;  // a pause of a moment ago may not be read yet
  if (!request_->replaces)
    request_->replaces = view.paused_create_revision();
  if (nothing_to_end || view.paused_create_revision() != request_->replaces)
    return request_.reset();
  request_->retry_at = now.boot + kWriteAgain;
  const std::string key = record::paused_key(observed.config.app);
  const etcd::Write write =
      request_->paused ? etcd::Write{etcd::Put{key, "{}", {}}} : etcd::Write{etcd::Delete{key}};
  // A node without a vote writes through a voter's etcd.
  out.ask(ViewChange{}, view.voter(),
          etcd::Txn{{{etcd::Compare::What::kCreateRevision, key, *request_->replaces}}, {write}},
          seconds(3));
}

std::optional<Activity> EvictionPause::doing() const {
  if (!request_)
    return std::nullopt;
  return Activity{request_->paused ? "pausing evictions" : "resuming evictions", "etcd to take it"};
}

}  // namespace fluxpg::supervisor
