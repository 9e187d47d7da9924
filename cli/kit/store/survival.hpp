// Helpers for the rules that open a store's directory a second time.
#pragma once

#include <filesystem>
#include <optional>
#include <set>
#include <string>

#include "cli/kit/store/store_client.hpp"

namespace clusterkit::kit {

// Skips the rule if the store is DETERMINISTIC and has written no file. `directory` must belong to a store
// that has been given data.
void skipIfItKeepsNothing(const Trial& trial, const std::filesystem::path& directory);

// Reads all of an open store whose directory is undamaged. It is a breach if the store reports that it is
// repairing, or refuses a read. After a refusal, the result is empty.
std::optional<Contents> survivingContents(StoreClient& store, const std::set<std::string>& names);

// Opens the store and returns its survivingContents(). Ends the rule if there are none.
Contents reopened(StoreClient& store, const std::set<std::string>& names,
                  StoreClient::Form form = StoreClient::Form::Oldest);

}  // namespace clusterkit::kit
