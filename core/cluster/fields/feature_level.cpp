#include "cluster/fields/feature_level.hpp"

#include <charconv>

namespace clusterkit {
namespace {

constexpr std::string_view kLabel = "level.";

}  // namespace

std::string versionWithLevel(std::string_view version, FeatureLevel level) {
  return std::string(version) + '+' + std::string(kLabel) + std::to_string(level);
}

FeatureLevel levelOf(std::string_view version) {
  const std::size_t plus = version.find('+');
  if (plus == std::string_view::npos) return 0;
  for (std::size_t at = plus + 1; at < version.size(); ++at) {
    const std::string_view rest = version.substr(at);
    const bool begins = version[at - 1] == '+' || version[at - 1] == '.';
    if (!begins || !rest.starts_with(kLabel)) continue;
    FeatureLevel level = 0;
    const char* const end = rest.data() + rest.size();
    const auto [stop, fault] = std::from_chars(rest.data() + kLabel.size(), end, level);
    if (fault == std::errc() && (stop == end || *stop == '.')) return level;
  }
  return 0;
}

std::string tooNew(FeatureLevel level) {
  return "the cluster is at feature level " + std::to_string(level) + ", this version knows up to " +
         std::to_string(kNewestLevel) + ": start a newer version";
}

}  // namespace clusterkit
