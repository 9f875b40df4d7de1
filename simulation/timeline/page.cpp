#include <algorithm>
#include <set>

#include "simulation/timeline/chart.hpp"
#include "simulation/timeline/looks.hpp"
#include "simulation/timeline/text.hpp"

namespace fluxpg::timeline {

namespace {

constexpr std::size_t kMostEvents = 400;  // in the list
constexpr double kVisible = 2;            // pixels

std::string header(const Timeline& timeline) {
  const std::size_t violations = timeline.violations.size();
  std::string out = "<header><span class=\"badge" +
                    std::string(violations == 0 ? "\">PASSED" : " failed\">FAILED") +
                    "</span><h1>" + escape(timeline.title) + "</h1></header>\n";
  if (!timeline.story.empty())
    out += "<p class=\"story\">" + escape(timeline.story) + "</p>\n";
  if (!timeline.purpose.empty())
    out += "<p class=\"purpose\">" + escape(timeline.purpose) + "</p>\n";
  if (!timeline.results.empty()) {
    out += "<div class=\"results\">";
    for (const Result& result : timeline.results) {
      const char* tone = result.tone == Result::Tone::kGood  ? "good"
                         : result.tone == Result::Tone::kBad ? "bad"
                                                             : "neutral";
      out += "<div class=\"" + std::string(tone) + "\"><b>" + escape(result.value) + "</b>" +
             escape(result.label) + "</div>";
    }
    out += "</div>\n";
  }
  if (violations == 0)
    return out;
  out += "<div class=\"violations\"><b>What went wrong</b><ul>";
  for (const std::string& violation : timeline.violations)
    out += "<li>" + escape(violation) + "</li>";
  return out + "</ul></div>\n";
}

// Explains only what the picture contains.
std::string legend(const Timeline& timeline, const Axis& axis) {
  std::set<MarkKind> kinds;
  for (const Mark& mark : timeline.marks)
    kinds.insert(mark.kind);
  std::set<State> states;
  const auto add = [&](const std::vector<Span>& spans) {
    for (const Span& span : spans) {
      if (axis.x(span.to) - axis.x(span.from) >= kVisible)
        states.insert(span.state);
    }
  };
  add(timeline.majority);
  for (const Lane& lane : timeline.lanes)
    add(lane.postgres), add(lane.etcd), add(lane.seen);
  std::string out = "<div class=\"legend\">";
  for (const MarkKind kind : kinds) {
    out += "<span><svg viewBox=\"-7 -7 14 14\" class=\"event " + std::string(look(kind).css) +
           "\"><path d=\"" + look(kind).shape + "\"/></svg>" + look(kind).legend + "</span>";
  }
  if (std::any_of(timeline.marks.begin(), timeline.marks.end(),
                  [](const Mark& mark) { return mark.until.has_value(); })) {
    out +=
        "<span><svg viewBox=\"0 0 26 14\"><rect class=\"lasting\" y=\"5\" width=\"26\" "
        "height=\"5\"/></svg>while a fault lasts</span>";
  }
  for (const State state : states) {
    out += "<span><svg viewBox=\"0 0 26 14\"><rect class=\"bar " + std::string(look(state).css) +
           "\" width=\"26\" height=\"14\"/></svg><b>" + look(state).word +
           "</b>: " + look(state).legend + "</span>";
  }
  if (!timeline.writes.empty()) {
    out +=
        "<span><svg viewBox=\"0 0 26 14\"><rect class=\"writes\" width=\"12\" height=\"14\"/><rect "
        "class=\"failures\" x=\"14\" "
        "width=\"12\" "
        "height=\"14\"/></svg>writes acknowledged, failed</span>";
  }
  return out + "</div>\n";
}

std::string events(const Timeline& timeline, const Axis& axis) {
  if (timeline.marks.empty())
    return "";
  std::vector<const Mark*> order;
  for (const Mark& mark : timeline.marks)
    order.push_back(&mark);
  std::stable_sort(order.begin(), order.end(),
                   [](const Mark* a, const Mark* b) { return a->at < b->at; });
  std::string out = "<h2>What happened</h2>\n<ol class=\"events\">\n";
  for (std::size_t i = 0; i < std::min(order.size(), kMostEvents); ++i) {
    const Mark& mark = *order[i];
    out += "<li class=\"" + std::string(look(mark.kind).css) + "\"><time>" +
           axis.time(mark.at, true) + "</time>" + escape(mark.text) +
           (mark.detail.empty() ? "" : " <i>" + escape(mark.detail) + "</i>") + "</li>\n";
  }
  out += "</ol>\n";
  if (order.size() > kMostEvents)
    out +=
        "<p>" + std::to_string(order.size() - kMostEvents) + " later events are not listed.</p>\n";
  return out;
}

}  // namespace

std::string render_html(const Timeline& timeline) {
  const Axis axis = axis_of(timeline);
  std::string out =
      "<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">"
      "<meta name=\"viewport\" content=\"width=device-width\"><title>" +
      escape(timeline.title) + "</title><style>" + style_sheet() + "</style></head>\n<body>\n" +
      header(timeline);
  if (timeline.lanes.empty())
    out += "<p>No node was recorded in this run.</p>\n";
  out += chart(timeline, axis) + legend(timeline, axis) + events(timeline, axis);
  if (!timeline.footer.empty())
    out += "<footer>Run it again: <code>" + escape(timeline.footer) + "</code></footer>\n";
  return out + "</body></html>\n";
}

}  // namespace fluxpg::timeline
