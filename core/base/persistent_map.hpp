// An ordered map from strings whose copies share everything that is equal in them.
//
// A copy costs one reference count. A change copies the nodes from the root to the key unless nobody else
// holds them, so a batch of changes to one copy costs what changed. The tree is a treap whose priorities are
// a keyed hash of the keys: its shape depends on content and seed only, and is balanced for any keys. Each
// node sums up its subtree (count, weight, content hash), so two maps of equal content have equal hashes
// whatever their history, at no extra cost.
//
// Threads: any number may read and copy a map that nobody changes; a changed map belongs to one thread.
// Versions may be dropped on any thread. Pointers to entries live as long as some map holds the entry.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/siphash.hpp"

namespace clusterkit {

template <class V>
class PersistentMap {
  struct Node;

 public:
  struct Entry {
    using Value = V;
    std::string key;
    V value;
    std::uint64_t hash = 0;    // of the content as the caller defines it; the key is mixed in by the map
    std::uint64_t weight = 0;  // as the caller defines it, summed up in weight()
  };

  // Walks entries in key order. Valid while the map it came from is neither changed nor dropped.
  class Cursor {
   public:
    using value_type = Entry;
    using difference_type = std::ptrdiff_t;
    explicit operator bool() const { return !path_.empty(); }
    const Entry& operator*() const { return *path_.back()->entry; }
    const Entry* operator->() const { return path_.back()->entry.get(); }
    Cursor& operator++();
    friend bool operator==(const Cursor& c, std::default_sentinel_t) { return c.path_.empty(); }

   private:
    friend class PersistentMap;
    void descendLeft(const Node* node);
    std::vector<const Node*> path_;  // nodes still to visit, the present one last
  };

  explicit PersistentMap(HashSeed seed = {}) : seed_(seed) {}
  PersistentMap(const PersistentMap& other) noexcept : root_(share(other.root_)), seed_(other.seed_) {}
  PersistentMap(PersistentMap&& other) noexcept
      : root_(std::exchange(other.root_, nullptr)), seed_(other.seed_) {}
  PersistentMap& operator=(PersistentMap other) noexcept {
    std::swap(root_, other.root_);
    seed_ = other.seed_;
    return *this;
  }
  ~PersistentMap() { drop(root_); }

  bool empty() const noexcept { return root_ == nullptr; }
  std::size_t size() const noexcept { return root_ ? root_->count : 0; }
  std::uint64_t weight() const noexcept { return root_ ? root_->weight : 0; }
  // Equal for equal keys and content hashes under one seed; 0 when empty.
  std::uint64_t hash() const noexcept { return root_ ? root_->hash : 0; }

  // Null when absent. O(log n), no allocation.
  const V* find(std::string_view key) const noexcept;
  const Entry* findEntry(std::string_view key) const noexcept;
  const Entry* first() const noexcept;
  const Entry* last() const noexcept;

  Cursor begin() const { return from({}); }
  std::default_sentinel_t end() const { return {}; }
  // The first entry whose key is not less than `key`.
  Cursor from(std::string_view key) const;
  // The first entry whose key is greater than `key`.
  Cursor after(std::string_view key) const;

  // Calls `visit(const Entry* before, const Entry* after)` in key order for each key that was added, replaced or
  // erased since `earlier`. The side without the key is null. Parts that the two maps share are skipped, so the cost
  // follows the number of changes. Entries are compared by identity, not by content.
  template <class Visit>
  void forEachChangeSince(const PersistentMap& earlier, Visit visit) const;

  // Adds or replaces. True when the key is new.
  bool set(Entry entry);
  bool set(std::string_view key, V value, std::uint64_t contentHash, std::uint64_t weight = 0) {
    return set(Entry{std::string(key), std::move(value), contentHash, weight});
  }
  // True when there was such a key.
  bool erase(std::string_view key);

  // The longest path from the root; for tests.
  std::size_t depth() const;

 private:
  // 64 bytes, one line of the cache: most of what a search costs is to fetch them.
  struct Node {
    std::atomic<std::uint32_t> refs{1};
    std::uint32_t count = 1;
    union {
      std::uint64_t priority = 0;  // keyed hash of the key
      Node* doomedNext;            // once nobody holds the node any more
    };
    std::uint64_t hash = 0;  // sums over the subtree
    std::uint64_t weight = 0;
    Node* left = nullptr;
    Node* right = nullptr;
    std::shared_ptr<const Entry> entry;
  };

  static Node* share(Node* node) noexcept;
  static void drop(Node* node) noexcept;
  static Node* own(Node* node);
  static void sum(Node* node) noexcept;
  static bool above(const Node* a, const Node* b) noexcept;
  static Node* raiseLeft(Node* node) noexcept;
  static Node* raiseRight(Node* node) noexcept;
  static Node* merge(Node* left, Node* right);
  // What a subtree's sums grow by (modulo 2^64).
  struct Change {
    std::uint64_t hash = 0, weight = 0;
    std::uint32_t count = 0;
  };
  Node* put(Node* node, std::shared_ptr<const Entry> entry, Change& change) const;
  Node* plant(std::shared_ptr<const Entry> entry, Change& change) const;
  static Node* remove(Node* node, std::string_view key);
  static std::uint64_t ownHash(const Node& node) noexcept;

  Node* root_ = nullptr;
  HashSeed seed_;
};

}  // namespace clusterkit

#include "base/persistent_map_inl.hpp"
