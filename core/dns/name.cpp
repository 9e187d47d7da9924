#include "dns/name.hpp"

#include <algorithm>

#include "base/text.hpp"

namespace clusterkit::dns {

Name labelsOf(std::string_view dotted) {
  Name labels;
  while (!dotted.empty()) {
    const std::size_t dot = std::min(dotted.find('.'), dotted.size());
    if (dot > 0) labels.emplace_back(dotted.substr(0, dot));
    dotted.remove_prefix(std::min(dot + 1, dotted.size()));
  }
  return labels;
}

std::string joined(const Name& name, std::size_t first, std::size_t count) {
  std::string text;
  for (std::size_t i = first; i < first + count; ++i) text += (i > first ? "." : "") + name[i];
  return text;
}

bool endsWith(const Name& name, const Name& suffix) {
  return name.size() >= suffix.size() &&
         std::equal(suffix.rbegin(), suffix.rend(), name.rbegin(), equalsIgnoreCase);
}

Name operator+(Name left, const Name& right) {
  left.insert(left.end(), right.begin(), right.end());
  return left;
}

bool isValid(const Name& name) {
  std::size_t bytes = 1;
  for (const std::string& label : name) {
    if (label.empty() || label.size() > kMaxLabelBytes) return false;
    bytes += 1 + label.size();
  }
  return bytes <= kMaxNameBytes;
}

std::string wireName(const Name& name) {
  std::string bytes;
  for (const std::string& label : name) {
    bytes += static_cast<char>(label.size());
    bytes += label;
  }
  return bytes += '\0';
}

std::optional<Name> readWireName(std::string_view bytes) {
  Name name;
  while (!bytes.empty()) {
    const auto length = static_cast<unsigned char>(bytes.front());
    bytes.remove_prefix(1);
    if (length == 0) return name;
    if (length > kMaxLabelBytes || length > bytes.size()) break;
    name.emplace_back(bytes.substr(0, length));
    bytes.remove_prefix(length);
  }
  return std::nullopt;
}

}  // namespace clusterkit::dns
