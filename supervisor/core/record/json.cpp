// Converts fluxpg's values in etcd to and from JSON. An operator or another version may have
// written them, so everything is checked. Every field is always written, so a missing field means
// that the value is damaged.
#include <algorithm>
#include <nlohmann/json.hpp>

#include "supervisor/core/record/record.hpp"

namespace fluxpg::record {
namespace {

using Json = nlohmann::json;
using OrderedJson = nlohmann::ordered_json;

constexpr std::size_t kMaxText = 1 << 20;  // etcd refuses values above 1.5 MiB
constexpr int kMaxDepth = 16;              // fluxpg's own values have 5 levels

// ---- The fields of each value, in their order. `io` is a Reader or a Writer. ----

void fields(auto& io, verdict::Electorate& electorate) {
  io.field("cluster", electorate.cluster);
  io.field("voters", electorate.voters);
}

void fields(auto& io, verdict::Victim& victim) {
  io.field("member", victim.member);
  io.field("peer_url", victim.peer_url);
  io.field("node", victim.node);
  io.field("incarnation", victim.incarnation.value);
}

void fields(auto& io, verdict::Ballot& ballot) {
  io.field("id", ballot.id);
  io.require("id", ballot.id != Nonce{}, "a ballot id");
  io.field("opener", ballot.opener);
  io.field("victim", ballot.victim);
  io.field("electorate", ballot.electorate);
  io.field("revision", ballot.revision.value);
  io.field("why", ballot.why);
  io.field("opened_at_ns", ballot.opened_at);  // with all digits, because the votes sign it
}

void fields(auto& io, verdict::Evidence& evidence) {
  io.field("kind", evidence.kind);
  io.field("outcome", evidence.outcome);
  io.field("ms", evidence.ms);
}

void fields(auto& io, verdict::Vote& vote) {
  io.field("ballot", vote.ballot);
  io.field("voter", vote.voter);
  io.field("node", vote.node);
  io.one_of("vote", vote.choice, verdict::Choice::kAbstain);
  io.one_of("listing", vote.listing, verdict::Listing::kUnlisted);
  io.field("reason", vote.reason);
  io.field("evidence", vote.evidence);
  io.field("signature", vote.signature);
}

void fields(auto& io, verdict::Certificate& certificate) {
  io.field("ballot", certificate.ballot);
  io.field("votes", certificate.votes);
}

void fields(auto& io, Record& record) {
  Change& change = record.change;
  io.one_of("kind", change.kind, Kind::kPromote);
  io.field("member", change.member);
  // Without a member id, no node could see when the decision is done.
  io.require("member", change.kind == Kind::kAddLearner || change.member, "a member id");
  io.field("node", change.node);
  io.field("name", change.name);
  io.field("peer_url", change.peer_url);
  io.field("rule", change.rule);
  io.field("reason", change.reason);
  io.field("electorate", record.electorate);
  io.field("certificate", record.certificate);
  io.field("remover", record.remover);
  io.field("decided_at_ms", record.decided_at_ms);
  io.field("command", record.command);
  io.one_of("outcome", record.outcome, Outcome::kRefused);
  io.field("detail", record.detail);
  io.field("closed_by", record.closed_by);
  io.field("closed_at_ms", record.closed_at_ms);
  io.field("epoch", record.epoch.value);
}

void fields(auto& io, RemoverKey& key) {
  io.field("node", key.node);
  io.field("member", key.member);
  io.require("node", key.node != NodeId{}, "a node id");
}

void fields(auto& io, Binding& binding) {
  io.field("member", binding.member);
  io.field("node", binding.node);
  io.field("name", binding.name);
  io.field("address", binding.address);
  io.require("member", binding.member != MemberId{}, "a member id");
  io.require("node", binding.node != NodeId{}, "a node id");
}

void fields(auto& io, verdict::Founder& founder) {
  io.field("node", founder.node);
  io.field("name", founder.name);
  io.field("peer_url", founder.peer_url);
}

void fields(auto& io, verdict::DatabaseCopy& copy) {
  io.field("system_id", copy.system_id);
  io.field("node", copy.node);
  io.field("timeline", copy.timeline);
  io.field("lsn", copy.lsn);
}

void fields(auto& io, Founded& founded) {
  io.field("token", founded.token);
  io.field("cluster", founded.cluster);
  io.field("round", founded.round);
  io.field("founders", founded.founders);
  io.field("at_ms", founded.at_ms);
  io.newer_field("database", founded.database);
}

void fields(auto& io, SetupProgress& progress) {
  io.field("finished", progress.finished);
  io.field("done", progress.done);
  io.field("running", progress.running);
  io.field("node", progress.node);
  io.field("failed", progress.failed);
  io.field("content", progress.content);
  io.field("error", progress.error);
}

void fields(auto& io, SupersededVoter& voter) {
  io.field("member", voter.member);
  io.field("node", voter.node);
  io.field("name", voter.name);
}

void fields(auto& io, RecoveryNotice& notice) {
  io.field("cluster", notice.cluster);
  io.field("successor", notice.successor);
  io.newer_field("founding_token", notice.founding_token);
  io.field("member", notice.member);
  io.field("node", notice.node);
  io.field("voters", notice.voters);
  io.field("although", notice.although);
  io.field("at_ms", notice.at_ms);
  io.field("signature", notice.signature);
  io.mark("by", "survivor", notice.automatic);
}

// ---- reading ----

// Thrown and caught only in this file.
struct Malformed {
  std::string sentence;
};

// A JSON value with its path, for error messages.
class Reader {
 public:
  Reader(const Json& json, std::string path) : json_(json), path_(std::move(path)) {}

  void field(const char* name, auto& value) const { at(name).read(value); }
  // Earlier versions did not write it.
  void newer_field(const char* name, auto& value) const {
    if (json_.contains(name))
      field(name, value);
  }
  // The field has this word if `is_set`, and is missing otherwise.
  void mark(const char* name, const char* word, bool& is_set) const {
    is_set = json_.contains(name) && at(name).text() == word;
  }
  void require(const char* name, bool holds, const char* expected) const {
    at(name).expect(holds, expected);
  }
  template <class Enum>
  void one_of(const char* name, Enum& value, Enum last) const {
    const std::string word = at(name).text();
    std::string expected = "one of";
    for (int i = 0; i <= static_cast<int>(last); ++i) {
      value = static_cast<Enum>(i);
      if (word == to_text(value))
        return;
      expected += std::string(" \"") + to_text(value) + "\"";
    }
    at(name).expect(false, expected);
  }

 private:
  void expect(bool holds, std::string_view expected) const {
    if (holds)
      return;
    const std::string whole = json_.dump(-1, ' ', true, Json::error_handler_t::replace);
    const std::string shown = whole.size() <= 60 ? whole : whole.substr(0, 57) + "...";
    throw Malformed{path_ + " is " + shown + ", expected " + std::string(expected)};
  }

  Reader at(const char* name) const {
    expect(json_.is_object(), "an object");
    if (!json_.contains(name))
      throw Malformed{path_ + "." + name + " is missing"};
    return {json_.at(name), path_ + "." + name};
  }

  std::vector<Reader> elements() const {
    expect(json_.is_array(), "a list");
    std::vector<Reader> all;
    for (const Json& element : json_)
      all.emplace_back(element, path_ + "[" + std::to_string(all.size()) + "]");
    return all;
  }

  std::string text() const {
    expect(json_.is_string(), "a text");
    return json_.get<std::string>();
  }

  void read(auto& object) const { fields(*this, object); }
  void read(std::string& value) const { value = text(); }
  void read(Rule& rule) const { rule = rule_from_text(text()); }

  void read(bool& value) const {
    expect(json_.is_boolean(), "true or false");
    json_.get_to(value);
  }

  void read(std::int64_t& value) const {
    expect(json_.is_number_integer(), "a whole number");
    expect(!json_.is_number_unsigned() || json_.get<std::uint64_t>() <= INT64_MAX,
           "a number below 2^63");
    json_.get_to(value);
  }

  void read(std::uint64_t& value) const {
    expect(json_.is_number_unsigned(), "a whole number of 0 or more");
    json_.get_to(value);
  }

  void read(std::uint32_t& value) const {
    std::uint64_t wide = 0;
    read(wide);
    expect(wide <= UINT32_MAX, "a number below 2^32");
    value = static_cast<std::uint32_t>(wide);
  }

  void read(WallPoint& time) const {
    std::int64_t nanoseconds = 0;
    read(nanoseconds);
    time = WallPoint(Duration(nanoseconds));
  }

  // For both kinds of id, an empty text means "none".
  template <class Tag, std::size_t Size>
  void read(StrongBytes<Tag, Size>& id) const {
    const std::string digits = text();
    expect(digits.empty() || unhex(digits, id.bytes.data(), Size),
           std::to_string(2 * Size) + " hex digits or an empty text");
  }

  template <class Tag>
  void read(StrongNumber<Tag>& id) const {
    const std::string digits = text();
    const auto number = number_from_hex(digits);
    expect(digits.empty() || number, "1 to 16 hex digits or an empty text");
    id = {number.value_or(0)};
  }

  template <class Each>
  void read(std::vector<Each>& list) const {
    for (const Reader& element : elements())
      element.read(list.emplace_back());
  }

  void read(std::vector<MemberId>& voters) const {
    for (const Reader& element : elements()) {
      const MemberId voter{element.json_.is_string() ? number_from_hex(element.text()).value_or(0)
                                                     : 0};
      element.expect(voter != MemberId{}, "a member id of 1 to 16 hex digits");
      element.expect(voters.empty() || voters.back() < voter, "ascending ids without repetition");
      voters.push_back(voter);
    }
  }

  void read(verdict::Certificate& certificate) const {
    if (!json_.is_null())
      fields(*this, certificate);
  }

  void read(std::optional<verdict::DatabaseCopy>& copy) const {
    if (json_.is_null())
      return;
    field("timeline", copy.emplace().timeline);  // its error goes before those of the other fields
    read(*copy);
  }

  const Json& json_;
  std::string path_;
};

// `name` is the last part of the key. Each error begins with it.
template <class Value>
Expected<Value, std::string> parsed(std::string_view text, const std::string& name) {
  if (text.size() > kMaxText)
    return unexpected(name + " has " + std::to_string(text.size()) +
                      " bytes, but may have at most " + std::to_string(kMaxText));
  bool too_deep = false;
  const auto depth = [&](int level, Json::parse_event_t, Json&) {
    too_deep = too_deep || level > kMaxDepth;
    return !too_deep;
  };
  const Json json = Json::parse(text.begin(), text.end(), depth, false);
  if (too_deep)
    return unexpected(name + " is nested more than " + std::to_string(kMaxDepth) + " levels deep");
  if (json.is_discarded())
    return unexpected(name + " is not JSON in UTF-8");
  try {
    const Reader reader(json, name);
    Value value;
    fields(reader, value);
    return value;
  } catch (const Malformed& malformed) {
    return unexpected(malformed.sentence);
  }
}

// ---- writing ----

class Writer {
 public:
  void field(const char* name, const auto& value) { json_[name] = write(value); }
  void newer_field(const char* name, const auto& value) { field(name, value); }
  void mark(const char* name, const char* word, bool is_set) {
    if (is_set)
      json_[name] = word;
  }
  static void require(const char*, bool, const char*) {}
  void one_of(const char* name, auto value, auto /*last*/) { json_[name] = to_text(value); }

  // It takes a copy, because fields() also serves the reader.
  static OrderedJson object(auto value) {
    Writer writer;
    fields(writer, value);
    return std::move(writer.json_);
  }

 private:
  static OrderedJson write(const auto& value) { return object(value); }
  static OrderedJson write(const std::integral auto& value) { return value; }
  static OrderedJson write(const std::string& value) { return value; }
  static OrderedJson write(Rule rule) { return to_text(rule); }
  static OrderedJson write(WallPoint time) { return time.time_since_epoch().count(); }
  template <class Tag, std::size_t Size>
  static OrderedJson write(const StrongBytes<Tag, Size>& id) {
    return id ? to_text(id) : "";
  }
  template <class Tag>
  static OrderedJson write(const StrongNumber<Tag>& id) {
    return id ? to_text(id) : "";
  }
  template <class Each>
  static OrderedJson write(const std::vector<Each>& list) {
    OrderedJson all = OrderedJson::array();
    for (const Each& each : list)
      all.push_back(write(each));
    return all;
  }
  static OrderedJson write(const verdict::Certificate& certificate) {
    return certificate == verdict::Certificate{} ? OrderedJson() : object(certificate);
  }
  static OrderedJson write(const std::optional<verdict::DatabaseCopy>& copy) {
    return copy ? object(*copy) : OrderedJson();
  }

  OrderedJson json_;
};

}  // namespace

// Replaces invalid UTF-8 by U+FFFD. Otherwise a strange text from a peer could prevent a decision
// from being written.
template <StoredValue Value>
std::string to_json(const Value& value) {
  return Writer::object(value).dump(-1, ' ', false, OrderedJson::error_handler_t::replace);
}
template std::string to_json(const Record&);
template std::string to_json(const RemoverKey&);
template std::string to_json(const Binding&);
template std::string to_json(const Founded&);
template std::string to_json(const SetupProgress&);
template std::string to_json(const RecoveryNotice&);
template std::string to_json(const verdict::Ballot&);
template std::string to_json(const verdict::Vote&);

Expected<Record, std::string> record_from_json(std::string_view text) {
  return parsed<Record>(text, "record");
}
Expected<RemoverKey, std::string> remover_from_json(std::string_view text) {
  return parsed<RemoverKey>(text, "remover");
}
Expected<Binding, std::string> binding_from_json(std::string_view text) {
  return parsed<Binding>(text, "nodes");
}
Expected<Founded, std::string> founded_from_json(std::string_view text) {
  return parsed<Founded>(text, "founded");
}
Expected<SetupProgress, std::string> setup_from_json(std::string_view text) {
  return parsed<SetupProgress>(text, "setup");
}
Expected<RecoveryNotice, std::string> superseded_from_json(std::string_view text) {
  return parsed<RecoveryNotice>(text, "superseded");
}
Expected<verdict::Ballot, std::string> ballot_from_json(std::string_view text) {
  return parsed<verdict::Ballot>(text, "referendum");
}
Expected<verdict::Vote, std::string> vote_from_json(std::string_view text) {
  return parsed<verdict::Vote>(text, "votes");
}

std::string to_json(const Loss& loss) {
  const Json value{{"complete_until_ms", loss.complete_until_ms},
                   {"at_ms", loss.at_ms},
                   {"source", loss.source}};
  return value.dump(-1, ' ', false, Json::error_handler_t::replace);
}

Loss loss_from_json(std::string_view text) try {
  // A later time would not fit into a WallPoint.
  static constexpr std::int64_t kLatest = std::int64_t{1} << 43;
  const auto value = Json::parse(text);
  const auto time = [&value](const char* field) {
    return std::clamp(value.at(field).get<std::int64_t>(), std::int64_t{0}, kLatest);
  };
  return {time("complete_until_ms"), time("at_ms"), value.at("source")};
} catch (const Json::exception&) {
  return {};
}

}  // namespace fluxpg::record
