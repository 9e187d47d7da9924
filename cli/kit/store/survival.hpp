// What the rules share that open a store's folder a second time.
#pragma once

#include <filesystem>
#include <set>
#include <string>

#include "cli/kit/store/store_client.hpp"

namespace clusterkit::kit {

// `folder` is that of a store that has been given data.
void skipIfItKeepsNothing(const Trial& trial, const std::filesystem::path& folder);

// Opens a store whose folder nobody has damaged, and reads all of it. Fails if the store refuses, or repairs.
Contents reopened(StoreClient& store, const std::set<std::string>& names,
                  StoreClient::Form form = StoreClient::Form::Oldest);

}  // namespace clusterkit::kit
