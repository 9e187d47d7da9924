#include "cli/arguments/foreign_flags.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"

namespace clusterkit::cli {
namespace {

constexpr std::pair<std::string_view, std::string_view> kForeignFlags[] = {{"http-addr", "address"},
                                                                           {"endpoints", "address"},
                                                                           {"addr", "address"},
                                                                           {"format", "json"},
                                                                           {"write-out", "json"},
                                                                           {"w", "json"},
                                                                           {"o", "json"},
                                                                           {"output", "json"},
                                                                           {"token", "token-file"},
                                                                           {"user", "token-file"},
                                                                           {"ca-file", "authorities"},
                                                                           {"cacert", "authorities"},
                                                                           {"cert", "certificate"},
                                                                           {"client-cert", "certificate"},
                                                                           {"client-key", "key"},
                                                                           {"recurse", "prefix"},
                                                                           {"recursive", "prefix"},
                                                                           {"modify-index", "cas"},
                                                                           {"lease", "ttl"},
                                                                           {"timeout", "wait"},
                                                                           {"watch", "follow"},
                                                                           {"follow", "watch"},
                                                                           {"f", "follow"},
                                                                           {"stale", "local"}};

}  // namespace

std::string flagMeantBy(std::string_view word, const std::vector<std::string>& flags) {
  const std::size_t dashes = word.find_first_not_of('-');
  if (dashes == 0 || dashes > 2) return {};
  const std::string_view name = word.substr(0, word.find('=')).substr(dashes);
  std::vector<std::string> names;
  for (const std::string& flag : flags) names.push_back(flag.substr(2));
  const auto exists = [&names](std::string_view one) { return std::ranges::find(names, one) != names.end(); };
  for (const auto& [theirs, ours] : kForeignFlags)
    if (name == theirs && !exists(name) && exists(ours)) return std::string("--").append(ours);
  const std::string nearest = name.size() > 1 || exists(name) ? nearestName(name, names) : "";
  return nearest.empty() ? nearest : "--" + nearest;
}

}  // namespace clusterkit::cli
