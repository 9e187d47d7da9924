// Presents the store to a consensus plugin whose log is shifted; see log_shift.hpp.
#pragma once

#include <clusterkit/store.h>

#include <string>

#include "host/instance/host_services.hpp"
#include "host/ports/log_shift.hpp"
#include "host/ports/store_port.hpp"

namespace clusterkit {

// ShiftedStore converts indexes and terms, and hides the base snapshot and the named values of earlier logs.
// It passes every call on to the store's proxy, which also reports the invalid ones. Use it on the node loop.
// `store` and everything in `parts` must outlive it.
class ShiftedStore {
 public:
  ShiftedStore(StorePort& store, HostParts parts, const LogShift& shift)
      : store_(*store.proxyTable()), self_(store.proxySelf()), parts_(parts), shift_(shift) {}

  static const ck_store_1* proxyTable();
  void* proxySelf() { return this; }

 private:
  struct Calls;
  using Conversion = void (ShiftedStore::*)(CallOutcome&);

  // Returns a token whose successful result is converted and then completes `token`, or 0 if `token` has
  // already been answered.
  ck_token converting(ck_token token, Conversion convert);
  void convertEntries(CallOutcome& outcome);
  void convertSnapshot(CallOutcome& outcome);
  std::string nameOf(const char* name) const;

  const ck_store_1& store_;
  void* const self_;
  const HostParts parts_;
  const LogShift shift_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
