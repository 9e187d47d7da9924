// Name compression (RFC 1035, 4.1.4). The compression of ldns takes longer than everything else in a
// response, and gives no size until the packet is complete.
#pragma once

#include <map>
#include <string>
#include <string_view>

namespace clusterkit::dns {

inline constexpr std::size_t kFarthestOffset = 0x3fff, kPointerMark = 0xc000;

// Compression remembers the names in a packet, so that later names can point to them. All names are in the
// format of wireName(). The class is pure.
class Compression {
 public:
  // Records that the packet has `name`, uncompressed, at `offset`.
  void note(std::string_view name, std::size_t offset);
  // Returns `name` with its longest known suffix replaced by a pointer.
  std::string shortened(std::string_view name) const;

 private:
  std::map<std::string, std::size_t, std::less<>> offsets_;
};

}  // namespace clusterkit::dns
