#include "consul/wire/node_names.hpp"

#include <utility>
#include <vector>

#include "base/text.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit::consul {

std::string spellingOfNode(const ClusterState& state, std::string_view name) {
  if (state.findNode(name) != nullptr || findService(state, name, "") != nullptr) return std::string(name);
  for (const auto& member : state.nodes)
    if (equalsIgnoreCase(member.key, name)) return member.key;
  // There may be many external nodes. So the search extends only spellings that are a prefix of a service's
  // key.
  std::vector<std::string> beginnings = {""};
  for (const char letter : keyOnNode(lowered(name), "")) {
    std::string cases(1, letter);
    if (letter >= 'a' && letter <= 'z') cases += static_cast<char>(letter - 'a' + 'A');
    std::vector<std::string> longer;
    for (const std::string& beginning : beginnings)
      for (const char next : cases)
        if (const auto at = state.services.from(beginning + next);
            at && at->key.starts_with(beginning + next))
          longer.push_back(beginning + next);
    if (longer.empty()) return std::string(name);
    beginnings = std::move(longer);
  }
  return beginnings.front().substr(0, name.size());
}

}  // namespace clusterkit::consul
