// The linearizable reads of a primary.
#pragma once

#include <string>

#include "base/lifetime.hpp"
#include "clients/cpp/sharding/primary_writer.hpp"

namespace clusterkit {

// PrimaryReader confirms that this store is still the primary, and returns only a value that all owners
// have. Use it on the store's loop.
class PrimaryReader {
 public:
  // All references must outlive this object.
  PrimaryReader(StorePorts& ports, const StoreView& view, StoreData& data, PrimaryWriter& writer)
      : ports_(ports), view_(view), data_(data), writer_(writer) {}

  // `done` is called once, in a later turn of the loop, unless the store is destroyed first. `deadline`
  // limits the wait for the other owners.
  void read(std::string key, MonotonicTime deadline, StoreResult::Callback done);

 private:
  void readConfirmed(const std::string& key, MonotonicTime deadline, StoreResult::Callback done);

  StorePorts& ports_;
  const StoreView& view_;
  StoreData& data_;
  PrimaryWriter& writer_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
