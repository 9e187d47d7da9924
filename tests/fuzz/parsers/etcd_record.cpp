// Decodes the records that the etcd plugin stores. The target appends the checksum to the input.
#include <clusterkit/checksum.hpp>

#include "fuzz/input.hpp"
#include "fuzz/require.hpp"
#include "log/wire/codec.hpp"

namespace clusterkit::etcd {
namespace {

using fuzz::require;

template <class Value>
void checkRecord(std::string bytes) {
  const auto value = decode<Value>(bytes);
  if (!value) return;
  const auto again = decode<Value>(encode(*value));
  require(again && encode(*again) == encode(*value), "a record round-trips");
  bytes[bytes.size() / 2] ^= 1;
  require(!decode<Value>(bytes), "a flipped bit is detected");
}

void checkRecords(std::string bytes) {
  if (const auto owner = decodeOwner(bytes)) require(encodeOwner(*owner) == bytes, "an owner round-trips");
  const std::uint64_t sum = crc64(bytes);
  bytes.append(reinterpret_cast<const char*>(&sum), sizeof sum);
  for (const auto check :
       {checkRecord<Position>, checkRecord<Members>, checkRecord<Checkpoint>, checkRecord<Manifest>,
        checkRecord<Leader>, checkRecord<Successor>, checkRecord<Holder>, checkRecord<Note>})
    check(bytes);
}

void checkBatch(std::string_view bytes) {
  auto batch = decodeBatch(bytes);
  if (!batch || !decodeBody(*batch)) return;
  require(batch->entries.size() == batch->after.index - batch->before.index,
          "a batch has one entry for each index");
  batch->body = encodeBody(*batch);
  auto again = decodeBatch(encodeBatch(*batch));
  require(again && decodeBody(*again) && again->after == batch->after, "a batch round-trips");
}

}  // namespace
}  // namespace clusterkit::etcd

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace clusterkit;
  const std::string_view bytes = fuzz::textOf(data, size);
  etcd::checkRecords(std::string(bytes));
  etcd::checkBatch(bytes);
  return 0;
}
