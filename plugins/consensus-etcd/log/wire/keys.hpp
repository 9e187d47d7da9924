// The keys of one generation of a cluster. Numbers have 16 hexadecimal digits, so keys sort like numbers. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "log/engine.hpp"
#include "log/wire/records.hpp"

namespace clusterkit::etcd {

class Keys {
 public:
  Keys(const std::string& prefix, std::uint64_t cluster);

  const std::string& owner() const { return owner_; }
  std::string head() const { return root_ + "head"; }
  std::string leader() const { return root_ + "leader"; }
  std::string successor() const { return root_ + "next"; }
  std::string manifest() const { return root_ + "snapshot"; }
  std::string probe() const { return root_ + "probe"; }

  KeyRange all() const { return below(root_); }  // without `owner`
  KeyRange watched() const;                      // all but parts and snapshots

  std::string holder(std::uint64_t member) const;
  KeyRange holders() const { return below(root_ + "alive/"); }
  std::optional<std::uint64_t> parseMember(std::string_view key) const;  // nothing: it is no key of a holder

  std::string batch(std::uint64_t last) const;
  bool isBatch(std::string_view key) const;
  KeyRange batchesAfter(std::uint64_t index) const;
  KeyRange batchesUpTo(std::uint64_t index) const;

  // The hash is in the key, so the parts of two attempts at one index never mix.
  std::string part(const Position& after, std::uint64_t number) const;
  KeyRange parts(const Position& after) const;
  KeyRange partsUpTo(std::uint64_t index) const;

  std::string chunk(const Manifest& manifest, std::uint64_t offset) const;
  KeyRange chunks(const Manifest& manifest) const;
  KeyRange chunksUpTo(std::uint64_t index) const;  // of all snapshots up to this index

 private:
  static KeyRange below(std::string folder);
  KeyRange upTo(const char* folder, std::uint64_t index) const;

  std::string owner_, root_;
};

}  // namespace clusterkit::etcd
