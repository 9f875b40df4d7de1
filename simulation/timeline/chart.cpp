#include "simulation/timeline/chart.hpp"

#include <algorithm>
#include <cmath>

#include "simulation/timeline/labels.hpp"
#include "simulation/timeline/looks.hpp"
#include "simulation/timeline/text.hpp"

namespace fluxpg::timeline {

namespace {

// Sizes in pixels, for a page that is 1360 wide. Browsers scale the picture.
constexpr double kWidth = 1360;
constexpr double kLeft = 212;  // names and captions are to the left
constexpr double kRight = 1346;
constexpr double kAxisHeight = 24;
constexpr double kRow = 17;  // height of a line of text
constexpr double kBar = 16;
constexpr double kThinBar = 13;  // small enough to show seven nodes on a screen
constexpr double kLasting = 5;   // height of the strip that shows how long a fault lasts
constexpr double kBetweenLanes = 9;
constexpr double kWritesHeight = 44;
constexpr double kFont = 12;

std::size_t most_rows(std::size_t lanes) {
  return lanes <= 3 ? 5 : lanes == 4 ? 4 : lanes == 5 ? 3 : 2;
}

std::string attribute(const char* name, double value) {
  return std::string(" ") + name + "=\"" + decimal(value, 1) + "\"";
}

std::string text(double x, double y, const char* css, const std::string& what) {
  return "<text class=\"" + std::string(css) + "\"" + attribute("x", x) + attribute("y", y) + ">" +
         escape(what) + "</text>";
}

std::string line(const char* css, double x1, double y1, double x2, double y2) {
  return "<line class=\"" + std::string(css) + "\"" + attribute("x1", x1) + attribute("y1", y1) +
         attribute("x2", x2) + attribute("y2", y2) + "/>";
}

std::string rect(const char* css, double x, double y, double width, double height,
                 const std::string& title) {
  return "<rect class=\"" + std::string(css) + "\"" + attribute("x", x) + attribute("y", y) +
         attribute("width", width) + attribute("height", height) + ">" +
         (title.empty() ? "" : "<title>" + escape(title) + "</title>") + "</rect>";
}

class Chart {
 public:
  Chart(const Timeline& timeline, const Axis& axis)
      : timeline_(timeline),
        axis_(axis),
        bar_(timeline.lanes.size() > 5 ? kThinBar : kBar),
        most_rows_(most_rows(timeline.lanes.size())) {}

  std::string draw() {
    cluster();
    for (std::size_t i = 0; i < timeline_.lanes.size(); ++i)
      node(i);
    return "<svg viewBox=\"0 0 " + decimal(kWidth, 0) + " " + decimal(y_ + 2, 0) +
           "\" role=\"img\"><title>" + escape(timeline_.title) + "</title>" + patterns() + time() +
           bars_ + breaks() + events_ + "</svg>\n";
  }

 private:
  static std::string patterns() {
    return "<defs><pattern id=\"stopped\" width=\"6\" height=\"6\" patternUnits=\"userSpaceOnUse\" "
           "patternTransform=\"rotate(45)\">"
           "<rect width=\"6\" height=\"6\" fill=\"#fff\"/><rect width=\"2\" height=\"6\" "
           "fill=\"#b5b5b5\"/></pattern>"
           "<pattern id=\"frozen\" width=\"5\" height=\"5\" patternUnits=\"userSpaceOnUse\"><rect "
           "width=\"5\" height=\"5\" fill=\"#fff\"/>"
           "<circle cx=\"2.5\" cy=\"2.5\" r=\"1.3\" fill=\"#777\"/></pattern></defs>\n";
  }

  std::string time() const {
    std::string out = text(kLeft - 34, 14, "caption", axis_.unit());
    for (const Axis::Tick& tick : axis_.ticks()) {
      out += line("grid", tick.x, 20, tick.x, y_) +
             text(std::min(tick.x, kRight - 8), 14, "tick", tick.text);
    }
    return out + "\n";
  }

  std::string breaks() const {
    std::string out;
    for (const Axis::Break& each : axis_.breaks()) {
      const double middle = each.x + Axis::kBreakWidth / 2;
      out += rect("break", each.x + 4, 18, Axis::kBreakWidth - 8, y_ - 18,
                  "Nothing changes for " + Axis::length(each.to - each.from));
      for (const double side : {each.x + 4, each.x + Axis::kBreakWidth - 4}) {
        out += "<path class=\"breakline\" d=\"M" + decimal(side, 1) + " 18";
        for (double y = 18; y < y_; y += 12)
          out += "l3 3l-6 6l3 3";
        out += "\"/>";
      }
      out += text(middle, 14, "tick", "+" + Axis::length(each.to - each.from));
    }
    return out + "\n";
  }

  // Draws the texts and faults of a lane. Afterwards, y_ is where its bars start.
  void events(std::optional<std::size_t> lane, double height_of_bars) {
    name_ = "";
    std::vector<Label> labels = labels_of(lane);
    std::size_t rows = place(labels, most_rows_);
    if (lane &&
        std::any_of(labels.begin(), labels.end(), [](const Label& each) { return !each.shown; })) {
      // The lane already has the node's name; without it, more texts fit.
      name_ = timeline_.lanes[*lane].name + " ";
      labels = labels_of(lane);
      rows = place(labels, most_rows_);
    }
    if (rows > 0)
      y_ += static_cast<double>(rows) * kRow + 2;
    const bool lasts = std::any_of(labels.begin(), labels.end(), [this](const Label& each) {
      return timeline_.marks[each.event].until;
    });
    const double strip = lasts ? kLasting + 1 : 0;
    for (const Label& label : labels)
      event(label, y_ + strip + height_of_bars);
    for (const Label& label : labels)
      lasting(timeline_.marks[label.event]);
    y_ += strip;
  }

  std::vector<Label> labels_of(std::optional<std::size_t> lane) const {
    std::vector<Label> labels;
    for (std::size_t i = 0; i < timeline_.marks.size(); ++i) {
      const Mark& mark = timeline_.marks[i];
      const bool elsewhere = mark.lane && *mark.lane >= timeline_.lanes.size();
      if ((elsewhere ? std::nullopt : mark.lane) != lane)
        continue;
      const bool bold = mark.kind == MarkKind::kDecision || mark.kind == MarkKind::kViolation;
      const double x = axis_.x(mark.at);
      const double width = width_of(words(mark), kFont) * (bold ? 1.08 : 1) + 11;
      labels.push_back({i, x, width, look(mark.kind).importance, end_of_text(x, width)});
    }
    return labels;
  }

  // Texts stop before a shortened period, unless they don't fit to the left either.
  double end_of_text(double x, double width) const {
    const double next = axis_.next_break(x);
    const bool fits_left =
        x - width > kLeft && (axis_.breaks().empty() || next == axis_.next_break(x - width));
    return fits_left ? next : kRight;
  }

  std::string words(const Mark& mark) const {
    const bool named = !name_.empty() && mark.text.rfind(name_, 0) == 0;
    return shortened(named ? mark.text.substr(name_.size()) : mark.text, kFont,
                     0.48 * (kRight - kLeft));
  }

  void event(const Label& label, double bottom) {
    const Mark& mark = timeline_.marks[label.event];
    const double y = y_ - 2 - kRow * (static_cast<double>(label.row) + 0.5);
    events_ += "<g class=\"event " + std::string(look(mark.kind).css) + "\"><title>" +
               escape(axis_.time(mark.at, true) + ": " + mark.text) +
               (mark.detail.empty() ? "" : escape(". " + mark.detail)) + "</title>";
    events_ += line("cursor", label.x, label.shown ? y : y_, label.x, bottom);
    if (label.shown) {
      events_ += "<path transform=\"translate(" + decimal(label.x, 1) + " " + decimal(y, 1) +
                 ")\" d=\"" + look(mark.kind).shape + "\"/>";
      events_ += "<text" + attribute("x", label.before ? label.x - 10 : label.x + 10) +
                 attribute("y", y + 4) + (label.before ? " text-anchor=\"end\">" : ">") +
                 escape(words(mark)) + "</text>";
    }
    events_ += "</g>\n";
  }

  void lasting(const Mark& mark) {
    if (!mark.until)
      return;
    const double from = axis_.x(mark.at);
    bars_ +=
        rect("lasting", from, y_, std::max(2.0, axis_.x(*mark.until) - from), kLasting, mark.text);
  }

  void bar(const char* caption, const std::vector<Span>& spans) {
    if (spans.empty())
      return;
    bars_ += text(kLeft - 8, y_ + bar_ - 4, "caption", caption);
    for (const Span& span : spans) {
      const double from = axis_.x(span.from);
      const double width = axis_.x(span.to) - from;
      if (width < 0.2)
        continue;
      const StateLook& state = look(span.state);
      const std::string title = std::string(state.word) + ", " + axis_.time(span.from, true) +
                                " to " + axis_.time(span.to, true);
      bars_ += rect((std::string("bar ") + state.css).c_str(), from, y_, std::max(1.0, width), bar_,
                    title + (span.note.empty() ? "" : ": " + span.note));
      const double room = std::min(width, axis_.next_break(from) - from);
      const std::string word =
          span.note.empty() || width_of(span.note, 11) + 10 > room ? state.word : span.note;
      if (width_of(word, 11) + 8 <= room)
        bars_ += text(from + 5, y_ + bar_ - 4, "word", word);
    }
    bars_ += "\n";
    y_ += bar_ + 1;
  }

  void begin_lane() {
    y_ += kBetweenLanes / 2;
    bars_ += line("lane", 0, y_, kWidth, y_);
    y_ += kBetweenLanes / 2;
  }

  void cluster() {
    const bool concerns_all = std::any_of(
        timeline_.marks.begin(), timeline_.marks.end(),
        [this](const Mark& mark) { return !mark.lane || *mark.lane >= timeline_.lanes.size(); });
    if (!concerns_all && timeline_.majority.empty() && timeline_.writes.empty())
      return;
    begin_lane();
    events(std::nullopt, (timeline_.majority.empty() ? 0 : bar_ + 1) +
                             (timeline_.writes.empty() ? 0 : kWritesHeight));
    const double top = y_;
    bar("etcd majority", timeline_.majority);
    writes();
    y_ = std::max(y_, top + bar_);
    bars_ += text(4, top + 13, "name", "Cluster");
  }

  void node(std::size_t index) {
    const Lane& lane = timeline_.lanes[index];
    begin_lane();
    double height = 0;
    for (const std::vector<Span>* spans : {&lane.postgres, &lane.etcd, &lane.seen})
      height += spans->empty() ? 0 : bar_ + 1;
    events(index, height);
    const double top = y_;
    bar("PostgreSQL", lane.postgres);
    bar("etcd", lane.etcd);
    bar("others say", lane.seen);
    y_ = std::max(y_, top + 2 * bar_);
    bars_ += text(4, top + 13, "name", shortened(lane.name, 15, kLeft - 78)) +
             text(4, top + 28, "small", shortened(lane.address, 11, kLeft - 78));
  }

  // Averages the writes over at least two pixels, so that a long run does not create a large file.
  void writes() {
    if (timeline_.writes.empty())
      return;
    struct Bin {
      double x = 0;
      double width = 0;
      double seconds = 0;
      double acknowledged = 0;
      double failed = 0;
    };
    std::vector<Bin> bins;
    for (const Writes& second : timeline_.writes) {
      const double from = axis_.x(second.at);
      const double to = axis_.x(second.at + 1);
      if (bins.empty() || from - bins.back().x >= 2)
        bins.push_back({from, 0, 0, 0, 0});
      Bin& bin = bins.back();
      bin.width = std::max(bin.width, to - bin.x);
      bin.seconds += 1;
      bin.acknowledged += static_cast<double>(second.acknowledged);
      bin.failed += static_cast<double>(second.failed);
    }
    double most = 1;
    for (const Bin& bin : bins)
      most = std::max(most, (bin.acknowledged + bin.failed) / bin.seconds);
    const double bottom = y_ + kWritesHeight - 2;
    const double scale = (kWritesHeight - 6) / most;
    std::string good;
    std::string bad;
    const auto box = [](double x, double y, double width, double height) {
      return "M" + decimal(x, 1) + " " + decimal(y, 1) + "h" + decimal(width, 1) + "v" +
             decimal(-height, 1) + "h" + decimal(-width, 1) + "z";
    };
    for (const Bin& bin : bins) {
      const double acknowledged = bin.acknowledged / bin.seconds * scale;
      if (bin.acknowledged > 0)
        good += box(bin.x, bottom, bin.width, acknowledged);
      if (bin.failed > 0)
        bad += box(bin.x, bottom - acknowledged, bin.width,
                   std::max(2.0, bin.failed / bin.seconds * scale));
    }
    bars_ += text(kLeft - 8, y_ + 14, "caption", "clients' writes") +
             text(kLeft - 8, y_ + 28, "caption", "up to " + decimal(most, 0) + " per s") +
             line("grid", kLeft, bottom, kRight, bottom) + "<path class=\"writes\" d=\"" + good +
             "\"/><path class=\"failures\" d=\"" + bad + "\"/>\n";
    y_ += kWritesHeight;
  }

  const Timeline& timeline_;
  const Axis& axis_;
  double bar_;
  std::size_t most_rows_;
  std::string name_;  // node name to omit from the texts of this lane
  double y_ = kAxisHeight;
  std::string bars_;
  std::string events_;  // drawn above the bars
};

}  // namespace

Axis axis_of(const Timeline& timeline) {
  std::vector<double> changes;
  for (const Mark& mark : timeline.marks) {
    changes.push_back(mark.at);
    if (mark.until)
      changes.push_back(*mark.until);
  }
  const auto add = [&changes](const std::vector<Span>& spans) {
    for (const Span& span : spans)
      changes.push_back(span.from);
  };
  add(timeline.majority);
  for (const Lane& lane : timeline.lanes)
    add(lane.postgres), add(lane.etcd), add(lane.seen);
  for (const Writes& second : timeline.writes) {
    if (second.failed > 0 || second.acknowledged == 0)
      changes.push_back(second.at);
  }
  return {timeline.duration, std::move(changes), kLeft, kRight};
}

std::string chart(const Timeline& timeline, const Axis& axis) {
  return Chart(timeline, axis).draw();
}

}  // namespace fluxpg::timeline
