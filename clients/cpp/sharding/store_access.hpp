// The credentials that stores and their clients present to the nodes.
#pragma once

#include <clusterkit/sharded_store.hpp>
#include <memory>
#include <string>
#include <vector>

#include "clients/cpp/client/option_access.hpp"
#include "http/client/cluster_memory.hpp"

namespace clusterkit {

// Works like http::checkedAccess() and http::withMemory(), but throws StoreError.
template <class Options>
std::shared_ptr<const http::ClientAccess> storeAccessOf(const Options& options,
                                                        const std::vector<std::string>& addresses) {
  try {
    return http::withMemory(http::checkedAccess(givenBy(options), addresses), options.clusterId);
  } catch (const std::invalid_argument& error) {
    throw StoreError(error.what(), 0);
  } catch (const std::runtime_error& error) {
    throw StoreError(error.what(), 0);
  }
}

}  // namespace clusterkit
