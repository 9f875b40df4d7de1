// Tells the other nodes this node's report: news at once, and everything again and again.
#pragma once

#include <map>
#include <vector>

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/view/nodes.hpp"

namespace fluxpg::supervisor {

class OwnReport {
 public:
  explicit OwnReport(const NodeId& self) : self_(self) {}

  void set(TimePoint now, const ReportPart& part, Effects& out);
  // Call these once a second. Nodes of another cluster are told, too, so that they know it.
  void meet(TimePoint now, ClusterId cluster, std::vector<NodeView> nodes);
  void repeat(TimePoint now, Effects& out);

 private:
  struct Own {
    ReportPart part;
    TimePoint news_at{};
  };
  struct Pace {
    Duration pause;    // until the next repetition
    Duration grace{};  // for so long the reader treats the part as if it had just arrived

    // At the full rate, figures also go out as soon as they change. News always does.
    bool is_full() const { return grace == Duration::zero(); }
  };
  struct Sent {
    TimePoint at{};
    Duration pause{};
  };
  struct Reader {
    NodeView node;
    std::int64_t turn = 0;  // its place, counted from this node's
    TimePoint since{};
    std::map<std::size_t, Sent> sent;  // by the index of the part
  };

  Pace pace_for(TimePoint now, const Reader& reader, const Own& own) const;
  template <class IsDue>
  void send(TimePoint now, const Own& own, IsDue is_due, Effects& out);

  NodeId self_;
  ClusterId cluster_;
  bool decides_ = false;
  std::map<NodeId, Reader> readers_;
  std::map<std::size_t, Own> parts_;  // by their index
};

}  // namespace fluxpg::supervisor
