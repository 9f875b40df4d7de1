// Reads and creates the identity file, which has 32 bytes of Ed25519 seed in hex and a newline.
//
// A new file is written under another name, synced, and then renamed. So a crash never leaves half
// a key under the real name.
#include <fcntl.h>
#include <sodium.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>

#include "base/descriptor.hpp"
#include "base/ids.hpp"
#include "gossip/net/keys.hpp"

namespace fluxpg::net {
namespace {

constexpr std::size_t kSeedSize = crypto_sign_SEEDBYTES;
constexpr std::size_t kFileSize = 2 * kSeedSize + 1;
using Seed = std::array<std::uint8_t, kSeedSize>;

const unsigned char* bytes_of(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

class Ed25519 final : public Signing {
 public:
  explicit Ed25519(const Seed& seed) {
    crypto_sign_seed_keypair(id_.bytes.data(), secret_.data(), seed.data());
  }
  ~Ed25519() override { sodium_memzero(secret_.data(), secret_.size()); }
  Ed25519(const Ed25519&) = delete;
  Ed25519& operator=(const Ed25519&) = delete;

  NodeId id() const override { return id_; }

  Signature sign(std::string_view bytes) const override {
    Signature signature;
    crypto_sign_detached(signature.bytes.data(), nullptr, bytes_of(bytes), bytes.size(),
                         secret_.data());
    return signature;
  }

  bool verify(const NodeId& signer, std::string_view bytes,
              const Signature& signature) const override {
    return crypto_sign_verify_detached(signature.bytes.data(), bytes_of(bytes), bytes.size(),
                                       signer.bytes.data()) == 0;
  }

 private:
  NodeId id_;
  std::array<std::uint8_t, crypto_sign_SECRETKEYBYTES> secret_{};
};

Descriptor open_privately(const std::string& path, int flags) {
  return Descriptor(::open(path.c_str(), flags | O_CLOEXEC, 0600));
}

std::string failure(const std::string& path, const char* what) {
  return "identity file " + path + " cannot be " + what + ": " + std::strerror(errno);
}

Expected<Seed, std::string> parse(std::string_view text, const std::string& path) {
  Seed seed{};
  if (text.size() != kFileSize || text.back() != '\n' ||
      !unhex(text.substr(0, kFileSize - 1), seed.data(), seed.size())) {
    return unexpected("identity file " + path +
                      " is damaged: 64 hex digits and a newline are allowed; put its backup back, "
                      "or remove it to become a new node");
  }
  return seed;
}

Expected<Seed, std::string> read_seed(const std::string& path, int fd) {
  char buffer[kFileSize + 1];  // one byte more, to detect a file that is too long
  std::size_t size = 0;
  while (size < sizeof buffer) {
    const ssize_t got = ::read(fd, buffer + size, sizeof buffer - size);
    if (got < 0)
      return unexpected(failure(path, "read"));
    if (got == 0)
      break;
    size += static_cast<std::size_t>(got);
  }
  auto seed = parse(std::string_view(buffer, size), path);
  sodium_memzero(buffer, sizeof buffer);
  return seed;
}

bool sync_directory_of(const std::string& path) {
  const std::size_t slash = path.rfind('/');
  const Descriptor directory = open_privately(
      slash == std::string::npos ? "." : path.substr(0, slash + 1), O_RDONLY | O_DIRECTORY);
  return directory.get() >= 0 && ::fsync(directory.get()) == 0;
}

Expected<Seed, std::string> create_seed(const std::string& path) {
  Seed seed{};
  randombytes_buf(seed.data(), seed.size());
  const std::string draft = path + ".new";
  {
    // Replaces the draft that a crash may have left.
    const Descriptor file = open_privately(draft, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW);
    if (file.get() < 0)
      return unexpected(failure(path, "created"));
    const std::string text = hex(seed.data(), seed.size()) + "\n";
    if (::write(file.get(), text.data(), text.size()) != static_cast<ssize_t>(text.size()) ||
        ::fsync(file.get()) != 0) {
      return unexpected(failure(path, "written"));
    }
  }
  // Fails if another process has created an identity meanwhile. The draft then stays, because the
  // daemon never deletes files in a data directory.
  if (::renameat2(AT_FDCWD, draft.c_str(), AT_FDCWD, path.c_str(), RENAME_NOREPLACE) != 0)
    return unexpected(failure(path, "created"));
  if (!sync_directory_of(path))
    return unexpected(failure(path, "made durable"));
  return seed;
}

}  // namespace

Expected<std::unique_ptr<Signing>, std::string> load_or_create_identity(const std::string& path) {
  if (sodium_init() < 0)
    return unexpected(std::string("libsodium cannot start: the system gives it no random numbers"));
  const Descriptor file = open_privately(path, O_RDONLY);
  if (file.get() < 0 && errno != ENOENT)
    return unexpected(failure(path, "opened"));
  auto seed = file.get() >= 0 ? read_seed(path, file.get()) : create_seed(path);
  if (!seed)
    return unexpected(seed.error());
  std::unique_ptr<Signing> identity = std::make_unique<Ed25519>(*seed);
  sodium_memzero(seed->data(), seed->size());
  return identity;
}

}  // namespace fluxpg::net
