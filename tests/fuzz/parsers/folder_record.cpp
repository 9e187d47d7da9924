// Reads the input as the folder.json of a data directory.
#include "datadir/folder_record.hpp"
#include "base/node_failure.hpp"
#include "fuzz/input.hpp"
#include "fuzz/require.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit {
namespace {

using fuzz::require;

void checkRecord(const std::string& text) {
  static const test::TempDir directory;
  const std::string file = directory.write(kRecordFile, text).string();
  FolderRecord record;
  try {
    record = readRecord(directory.path()).value();
  } catch (const NodeFailure& error) {
    require(std::string_view(error.what()).starts_with(file), "an error names the file", error.what());
    return fuzz::requirePrintableLine(error.what());
  }
  for (const std::string& id : {record.store, record.consensus, record.transport})
    require(id.find_first_of("./") == id.npos, "a plugin id is not a path", id);
  for (const std::string& name : record.leftovers)
    require(name.starts_with("store") && name.find('/') == name.npos, "only a store can be removed", name);
  if (record.failedStore.empty()) record.storeFailure.clear();  // The two are written only together.
  writeRecord(directory.path(), record);
  require(readRecord(directory.path()) == record, "a record round-trips");
}

}  // namespace
}  // namespace clusterkit

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace clusterkit;
  checkRecord(std::string(fuzz::textOf(data, size)));
  return 0;
}
