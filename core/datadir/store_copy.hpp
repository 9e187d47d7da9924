// Copies the contents of one store into another.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "datadir/blocking_store.hpp"

namespace clusterkit {

// StoreCopy copies the hard state, the named values, the log and the snapshot through the plugin interface,
// about 1 MiB at a time, and logs its progress. Its functions block, and throw StoreFailure. Only one thread
// at a time may use it.
class StoreCopy {
 public:
  // `names` lists the named values to copy. `from` and `log` must outlive the object.
  StoreCopy(BlockingStore& from, std::vector<std::string> names, Log& log);

  // Copies everything into `to`, which must be empty.
  void writeTo(BlockingStore& to);
  // Checks that `to` returns what writeTo() has written, and fails with Status::Corrupt otherwise. `to` must
  // have been closed and opened again in between.
  void verify(BlockingStore& to);

 private:
  // These checksums cover the bytes that were copied.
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
  std::chrono::steady_clock::time_point progressLoggedAt_;
};

}  // namespace clusterkit
