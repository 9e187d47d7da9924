// The names that a packet has so far, so that later ones can point to them (RFC 1035, 4.1.4). Pure.
// That of ldns takes longer than all else in an answer, and tells no size before the packet is whole.
#pragma once

#include <map>
#include <string>
#include <string_view>

namespace clusterkit::dns {

inline constexpr std::size_t kFarthestOffset = 0x3fff, kPointerMark = 0xc000;

// Names are those of wireName().
class Compression {
 public:
  void note(std::string_view name, std::size_t offset);  // it stands there, whole
  std::string shortened(std::string_view name) const;    // its longest known end is a pointer

 private:
  std::map<std::string, std::size_t, std::less<>> offsets_;
};

}  // namespace clusterkit::dns
