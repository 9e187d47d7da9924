// Copies all that one store holds into another one through the plugin interface, a megabyte at a time, and checks the copy.
// Blocking; throws StoreFailure.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "datadir/blocking_store.hpp"

namespace clusterkit {

class StoreCopy {
 public:
  // `names`: of the values to take along. `from` and `log` outlive it.
  StoreCopy(BlockingStore& from, std::vector<std::string> names, Log& log);

  void writeTo(BlockingStore& to);  // an empty store
  void verify(BlockingStore& to);   // that store, opened anew

 private:
  // Of the bytes that have passed.
  struct Checksums {
    std::uint64_t values = 0, log = 0, snapshot = 0;
  };

  // These read `store`, write to `to` unless that is null, and return a checksum.
  std::uint64_t passValues(BlockingStore& store, BlockingStore* to);
  std::uint64_t passLog(BlockingStore& store, BlockingStore* to);
  std::uint64_t passSnapshot(BlockingStore& store, BlockingStore* to);
  void progress(const char* part, bool copies, std::uint64_t done, std::uint64_t total);

  BlockingStore& from_;
  const std::vector<std::string> names_;
  Log& log_;
  Checksums written_;
  std::chrono::steady_clock::time_point toldAt_;
};

}  // namespace clusterkit
