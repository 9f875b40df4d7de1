#include "supervisor/daemon/output/logs/assembler.hpp"

namespace fluxpg::daemon::logs {

namespace {

constexpr std::size_t kLongestReadLine = 8 << 10;

bool is_addition(const Entry& head) {
  return opens_with(head.text, {"DETAIL: ", "HINT: ", "CONTEXT: ", "STATEMENT: ", "QUERY: ",
                                "LOCATION: ", "detail: ", "hint: "});
}

}  // namespace

std::optional<Entry> Assembler::take(const std::string& whole_line) {
  const std::string line = whole_line.substr(0, kLongestReadLine);
  if (line.find_first_not_of(" \t\r^~") == std::string::npos)
    return std::nullopt;  // Python underlines its source
  grown_ = true;
  auto head = read_head(owner_, line);
  // An exception may quote PostgreSQL, and so may the further lines of other messages.
  const bool quotes = head && head->time.empty() && head->program == "postgres" && open_ &&
                      open_->program != "postgres" && continues(line);
  if (head && !quotes && is_addition(*head) && open_ && open_->program == head->program) {
    append(head->text);
    return std::nullopt;
  }
  const bool goes_on = quotes || (!head && continues(line));
  const bool begins_trace =
      opens_with(head ? head->text : line, {"Traceback ", "panic: ", "fatal error: "});
  in_trace_ = begins_trace || (in_trace_ && goes_on && (owner_ == "etcd" || line.starts_with(' ')));
  if (!goes_on)
    return std::exchange(open_, head ? std::move(*head) : read_plain(owner_, line));
  if (open_)
    append(line);
  return std::nullopt;
}

bool Assembler::continues(const std::string& line) const {
  if (in_trace_ || opens_with(line, {" ", "\t"}))
    return true;
  const bool has_failed = open_ && open_->program == owner_ && open_->level >= Level::kWarning;
  return has_failed &&
         opens_with(line, {"Traceback ", "During handling of", "The above exception"});
}

void Assembler::append(const std::string& line) {
  if (open_->level < Level::kWarning)
    return;
  std::vector<std::string>& lines = open_->further;
  if (lines.size() == kMostLines) {
    // The end of a statement could not be censored without its middle.
    if (open_->program == "postgres") {
      lines.back() = "...";
      return;
    }
    *lines.erase(lines.begin() + kMostLines / 2) = "...";
  }
  lines.push_back(line);
}

std::optional<Entry> Assembler::pause() {
  const bool has_grown = std::exchange(grown_, false);
  if (has_grown)
    return std::nullopt;
  in_trace_ = false;
  return std::exchange(open_, std::nullopt);
}

}  // namespace fluxpg::daemon::logs
