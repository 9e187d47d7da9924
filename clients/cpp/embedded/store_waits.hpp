// The blocking waits of ShardedStore at its start and its stop. They poll the rules on the store's loop from
// another thread, and also end if that loop hangs. `rules` must live as long as `loop` runs.
#pragma once

#include "clients/cpp/sharding/node_link.hpp"
#include "clients/cpp/sharding/store_rules.hpp"

namespace clusterkit {

// These implement ShardedStore::waitInSync(), and ShardedStore::stop() or the destructor. They may exceed
// `limit` by two seconds.
bool awaitStoreInSync(EventLoop& loop, const StoreRules& rules, NodeLink& node, Duration limit);
bool handStoreOver(EventLoop& loop, StoreRules& rules, StoreExit exit, Duration limit);

}  // namespace clusterkit
