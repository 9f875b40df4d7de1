#include "tests/unit/gossip/wire/newer_version.hpp"

#include <msgpack.hpp>

#include "gossip/wire/layout.hpp"

namespace fluxpg::wire::test {
namespace {

using Packer = msgpack::packer<msgpack::sbuffer>;

// The new fields are a text, nil, a fraction, and a list with one structure.
constexpr std::uint32_t kNewFields = 4;
void pack_new_fields(Packer& packer) {
  packer.pack(std::string("eu-central\n"));
  packer.pack_nil();
  packer.pack(0.25);
  packer.pack_array(1);
  packer.pack_array(2).pack(std::uint64_t{1} << 60).pack(true);
}

// Like the codec's Writer, but adds the new fields at the end of each structure. NodeInfo has new
// fields of its own in `unknown`, because nodes must forward them unchanged.
class NewerWriter {
 public:
  explicit NewerWriter(msgpack::sbuffer& buffer) : buffer_(buffer), packer_(buffer) {}

  template <class... Fields>
  void operator()(const Fields&... fields) {
    constexpr bool brings_its_own = (Is<Fields, gossip::UnknownFields> || ...);
    packer_.pack_array((width(fields) + ...) + (brings_its_own ? 0 : kNewFields));
    (put(fields), ...);
    if (!brings_its_own) pack_new_fields(packer_);
  }

  template <class T>
  void put(const T& v) {
    if constexpr (std::is_arithmetic_v<T>) {
      packer_.pack(v);
    } else if constexpr (requires { layout(*this, v); }) {
      layout(*this, v);
    } else {
      put(v.value);  // of a StrongNumber, Text or Ipv4
    }
  }
  void put(const std::string& v) { packer_.pack(v); }
  void put(const gossip::UnknownFields& v) { buffer_.write(v.bytes.data(), v.bytes.size()); }
  void put(WallPoint v) { put(std::int64_t{v.time_since_epoch().count()}); }
  template <class Tag, std::size_t Size>
  void put(const StrongBytes<Tag, Size>& v) {
    packer_.pack_bin(Size).pack_bin_body(reinterpret_cast<const char*>(v.bytes.data()), Size);
  }
  template <class T>
  void put(const Choice<T>& v) {
    put(static_cast<std::uint64_t>(v.value));
  }
  template <class T>
  void put(const NotNegative<T>& v) {
    put(std::int64_t{v.value.count()});
  }
  template <class T>
  void put(const List<T>& v) {
    packer_.pack_array(static_cast<std::uint32_t>(v.value.size()));
    for (const auto& item : v.value) put(item);
  }
  template <class T>
  void put(const std::optional<T>& v) {
    v ? put(*v) : void(packer_.pack_nil());
  }
  void put(const std::pair<const NodeId, gossip::Link>& v) { (*this)(v.first, v.second); }

 private:
  template <class T>
  static std::uint32_t width(const T&) {
    return 1;
  }
  static std::uint32_t width(const gossip::UnknownFields& v) { return v.count; }

  msgpack::sbuffer& buffer_;
  Packer packer_;
};

}  // namespace

std::string encode_as_newer(const gossip::Message& message) {
  msgpack::sbuffer buffer;
  NewerWriter writer(buffer);
  std::visit([&](const auto& payload) { writer(kProtocolVersion, std::uint64_t{message.index() + 1}, payload); }, message);
  return std::string(buffer.data(), buffer.size());
}

gossip::UnknownFields newer_announcement() {
  msgpack::sbuffer buffer;
  Packer packer(buffer);
  pack_new_fields(packer);
  return {kNewFields, std::string(buffer.data(), buffer.size())};
}

}  // namespace fluxpg::wire::test
