#include "dns/compression.hpp"

namespace clusterkit::dns {
namespace {

std::size_t nextLabel(std::string_view name, std::size_t at) {
  return at + 1 + static_cast<unsigned char>(name[at]);
}

}  // namespace

void Compression::note(std::string_view name, std::size_t offset) {
  for (std::size_t at = 0; name[at] != '\0' && offset + at <= kFarthestOffset; at = nextLabel(name, at)) {
    if (offsets_.contains(name.substr(at))) return;
    offsets_.emplace(name.substr(at), offset + at);
  }
}

std::string Compression::shortened(std::string_view name) const {
  for (std::size_t at = 0; name[at] != '\0'; at = nextLabel(name, at)) {
    const auto known = offsets_.find(name.substr(at));
    if (known == offsets_.end()) continue;
    const std::size_t pointer = kPointerMark | known->second;
    return std::string(name.substr(0, at)) + static_cast<char>(pointer >> 8) + static_cast<char>(pointer);
  }
  return std::string(name);
}

}  // namespace clusterkit::dns
