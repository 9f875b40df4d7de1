// Allocates small blocks for fluxpg-sim, because malloc and free took a quarter of its time.
//
// Each thread has one list of free blocks per size. A block that another thread frees goes back to
// its owner. Memory returns to the system only when the program ends. Builds with sanitizers and
// the daemon don't use this file.
#include <atomic>
#include <cstddef>
#include <cstdlib>
#include <new>

namespace {

constexpr std::size_t kStep = 16;
constexpr std::size_t kLargest = 1024;  // larger blocks come from malloc
constexpr std::size_t kChunk = 256 * 1024;

struct Heap;

struct Block {
  Heap* owner;       // nullptr: from malloc
  std::size_t list;  // payload / kStep
  Block* next;       // only while the block is free; the payload starts here

  void* payload() { return &next; }
  static Block* of(void* payload) {
    return reinterpret_cast<Block*>(static_cast<std::byte*>(payload) - kHead);
  }
  static constexpr std::size_t kHead = 16;
};
static_assert(offsetof(Block, next) == Block::kHead);

Block* from_malloc(std::size_t bytes) {
  void* const memory = std::malloc(bytes);
  if (memory == nullptr)
    throw std::bad_alloc();
  return static_cast<Block*>(memory);
}

struct Heap {
  Block* free[kLargest / kStep + 1] = {};
  std::atomic<Block*> returned{nullptr};  // freed by other threads
  std::byte* fresh = nullptr;
  std::size_t left = 0;

  void* take(std::size_t list) {
    if (free[list] == nullptr)
      refill(list);
    Block* const block = free[list];
    free[list] = block->next;
    return block->payload();
  }
  void drop(Block* block) {
    block->next = free[block->list];
    free[block->list] = block;
  }
  void give_back(Block* block) {
    block->next = returned.load(std::memory_order_relaxed);
    while (!returned.compare_exchange_weak(block->next, block, std::memory_order_release,
                                           std::memory_order_relaxed)) {
    }
  }
  void refill(std::size_t list) {
    for (Block* block = returned.exchange(nullptr, std::memory_order_acquire); block != nullptr;) {
      Block* const next = block->next;
      drop(block);
      block = next;
    }
    if (free[list] != nullptr)
      return;
    const std::size_t bytes = Block::kHead + list * kStep;
    if (left < bytes) {
      fresh = reinterpret_cast<std::byte*>(from_malloc(kChunk));
      left = kChunk;
    }
    Block* const block = reinterpret_cast<Block*>(fresh);
    fresh += bytes;
    left -= bytes;
    block->owner = this;
    block->list = list;
    drop(block);
  }
};

// Never destroyed, because its blocks may live longer than the thread.
Heap& own_heap() {
  thread_local Heap* heap = nullptr;
  if (heap == nullptr)
    heap = ::new (static_cast<void*>(from_malloc(sizeof(Heap)))) Heap();
  return *heap;
}

}  // namespace

void* operator new(std::size_t size) {
  if (size <= kLargest)
    return own_heap().take(size == 0 ? 1 : (size + kStep - 1) / kStep);
  Block* const block = from_malloc(Block::kHead + size);
  block->owner = nullptr;
  return block->payload();
}

void operator delete(void* memory) noexcept {
  if (memory == nullptr)
    return;
  Block* const block = Block::of(memory);
  if (block->owner == nullptr)
    return std::free(block);
  Heap& own = own_heap();
  if (block->owner == &own)
    return own.drop(block);
  block->owner->give_back(block);
}

void operator delete(void* memory, std::size_t) noexcept {
  operator delete(memory);
}
