// The engine's keys for one generation of a cluster; ../README.md lists their values. Numbers have 16
// hexadecimal digits, so keys sort in numeric order.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "log/engine.hpp"
#include "log/wire/records.hpp"

namespace clusterkit::etcd {

// Builds and recognizes keys. It is immutable.
class Keys {
 public:
  Keys(const std::string& prefix, std::uint64_t cluster);

  const std::string& owner() const { return owner_; }
  const std::string& ticket() const { return ticket_; }
  std::string head() const { return root_ + "head"; }
  std::string leader() const { return root_ + "leader"; }
  std::string successor() const { return root_ + "next"; }
  std::string manifest() const { return root_ + "snapshot"; }
  std::string probe() const { return root_ + "probe"; }

  KeyRange all() const { return below(root_); }  // Every key of this generation. `owner` is not among them.
  KeyRange watched() const;                      // Leaves out parts, `probe`, the manifest and the chunks.

  // Returns the key `alive/<member>`, whose value is a Holder.
  std::string holder(std::uint64_t member) const;
  KeyRange holders() const { return below(root_ + "alive/"); }
  // Returns the member that a key of holder() names, or nothing for any other key.
  std::optional<std::uint64_t> parseMember(std::string_view key) const;

  // Returns the key of the batch that ends at index `last`.
  std::string batch(std::uint64_t last) const;
  bool isBatch(std::string_view key) const;
  KeyRange batchesAfter(std::uint64_t index) const;
  KeyRange batchesUpTo(std::uint64_t index) const;

  // Returns the key of one part of the batch that ends at `after`. The key contains the hash, so the parts of
  // two attempts at the same index never mix.
  std::string part(const Position& after, std::uint64_t number) const;
  KeyRange parts(const Position& after) const;
  KeyRange partsUpTo(std::uint64_t index) const;

  // Returns the key of the snapshot's chunk that begins at byte `offset`.
  std::string chunk(const Manifest& manifest, std::uint64_t offset) const;
  KeyRange chunks(const Manifest& manifest) const;
  KeyRange chunksUpTo(std::uint64_t index) const;  // Covers all snapshots up to and including `index`.

 private:
  static KeyRange below(std::string directory);
  KeyRange upTo(const char* directory, std::uint64_t index) const;

  std::string owner_, ticket_, root_;
};

}  // namespace clusterkit::etcd
