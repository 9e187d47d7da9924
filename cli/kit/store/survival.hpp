// Helpers for the rules that open a store's directory a second time.
#pragma once

#include <filesystem>
#include <set>
#include <string>

#include "cli/kit/store/store_client.hpp"

namespace clusterkit::kit {

// Skips the rule if the store is DETERMINISTIC and has written no file. `folder` must belong to a store that
// has been given data.
void skipIfItKeepsNothing(const Trial& trial, const std::filesystem::path& folder);

// Opens a store whose directory is undamaged, and reads all of it. Fails the rule if the store refuses a read
// or reports that it is repairing.
Contents reopened(StoreClient& store, const std::set<std::string>& names,
                  StoreClient::Form form = StoreClient::Form::Oldest);

}  // namespace clusterkit::kit
