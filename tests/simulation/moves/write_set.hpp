// The data of one partition in a simulated store.
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <optional>
#include <vector>

namespace clusterkit::sim {

// A WriteSet has the numbers of writes. Every write has a key of its own, so no later write hides the loss of
// an earlier one, and a merge by version is a union.
class WriteSet {
 public:
  void add(std::size_t write) {
    words_.resize(std::max(words_.size(), write / kBits + 1));
    words_[write / kBits] |= std::uint64_t{1} << write % kBits;
  }
  void merge(const WriteSet& other) {
    words_.resize(std::max(words_.size(), other.words_.size()));
    for (std::size_t i = 0; i < other.words_.size(); ++i) words_[i] |= other.words_[i];
  }
  // Returns the first write that `other` lacks.
  std::optional<std::size_t> firstMissingIn(const WriteSet& other) const {
    for (std::size_t i = 0; i < words_.size(); ++i)
      if (const std::uint64_t missing = words_[i] & ~(i < other.words_.size() ? other.words_[i] : 0))
        return i * kBits + static_cast<std::size_t>(std::countr_zero(missing));
    return std::nullopt;
  }

 private:
  static constexpr std::size_t kBits = 64;

  std::vector<std::uint64_t> words_;
};

}  // namespace clusterkit::sim
