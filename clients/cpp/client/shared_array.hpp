// An immutable array whose versions share their unchanged elements.
#pragma once

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <memory>
#include <utility>
#include <vector>

namespace clusterkit {

// SharedArray holds one element per partition. Making a new version and comparing two versions cost about
// what has changed. Any number of threads may read and copy an array. A reference to an element is valid
// while some version contains it.
template <class T>
class SharedArray {
 public:
  using Changes = std::map<std::uint32_t, T>;

  SharedArray() = default;
  SharedArray(std::initializer_list<T> elements) {
    for (const T& element : elements) *this = with({{size_, element}});
  }

  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  const T& operator[](std::size_t index) const { return *(*blocks_[index / kBlockSize])[index % kBlockSize]; }

  // Returns a version with these elements replaced. Indexes from size() on append elements, and must leave no
  // gap.
  SharedArray with(Changes changes) const {
    SharedArray next = *this;
    std::shared_ptr<Block> copy;
    for (auto& [index, element] : changes) {
      if (index / kBlockSize == next.blocks_.size()) next.blocks_.push_back(copy = std::make_shared<Block>());
      std::shared_ptr<const Block>& block = next.blocks_[index / kBlockSize];
      if (block != copy) block = copy = std::make_shared<Block>(*block);
      if (index % kBlockSize == copy->size()) copy->emplace_back();
      (*copy)[index % kBlockSize] = std::make_shared<const T>(std::move(element));
      next.size_ = std::max(next.size_, index + 1);
    }
    return next;
  }

  // Returns the indexes of the elements that are not shared with `earlier`, in ascending order.
  std::vector<std::uint32_t> changedSince(const SharedArray& earlier) const {
    std::vector<std::uint32_t> changed;
    for (std::uint32_t first = 0; first < size_; first += kBlockSize) {
      if (first < earlier.size_ && blocks_[first / kBlockSize] == earlier.blocks_[first / kBlockSize])
        continue;
      for (std::uint32_t i = first; i < std::min(size_, first + kBlockSize); ++i)
        if (i >= earlier.size_ || &(*this)[i] != &earlier[i]) changed.push_back(i);
    }
    return changed;
  }

 private:
  static constexpr std::uint32_t kBlockSize = 256;  // This is the square root of the largest partition count.
  using Block = std::vector<std::shared_ptr<const T>>;

  std::vector<std::shared_ptr<const Block>> blocks_;
  std::uint32_t size_ = 0;
};

}  // namespace clusterkit
