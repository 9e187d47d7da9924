#include "cli/kit/store/survival.hpp"

#include <utility>

namespace clusterkit::kit {

void skipIfItKeepsNothing(const Trial& trial, const std::filesystem::path& directory) {
  if (!trial.has(CK_COMPONENT_DETERMINISTIC)) return;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(directory))
    if (!entry.is_directory()) return;
  skip("the store is DETERMINISTIC and writes no file: it keeps nothing by design");
}

std::optional<Contents> survivingContents(StoreClient& store, const std::set<std::string>& names) {
  if ((store.image().flags & CK_STORE_REPAIRING) != 0)
    breach("the store says CK_STORE_REPAIRING: it has lost what it had reported as durable");
  StoreClient::Found found = store.contents(names);
  if (found.refusal.empty()) return std::move(found.contents);
  breach(found.refusal);
  return std::nullopt;
}

Contents reopened(StoreClient& store, const std::set<std::string>& names, StoreClient::Form form) {
  store.open(form);
  std::optional<Contents> found = survivingContents(store, names);
  if (!found) fail("the rule cannot continue without the store's contents");
  return *std::move(found);
}

}  // namespace clusterkit::kit
