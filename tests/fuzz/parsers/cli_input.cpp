// Parses the input as a file for `clusterkit kv import`, and as one for `clusterkit txn`.
#include <sstream>
#include <vector>

#include "cli/common/commands.hpp"
#include "cli/values/export_format.hpp"
#include "cli/values/txn_text.hpp"
#include "fuzz/input.hpp"
#include "fuzz/require.hpp"
#include "fuzz/require_json.hpp"

namespace clusterkit::cli {
namespace {

using fuzz::require;

void checkError(std::string_view message) {
  require(message.starts_with("FILE"), "an error names the file", message);
}

std::vector<ExportedValue> parseExport(std::string_view text, const std::string& prefix) {
  std::istringstream in{std::string(text)};
  std::vector<ExportedValue> all;
  readExport(in, "FILE", prefix, [&all](const ExportedValue& value) { all.push_back(value); });
  return all;
}

void checkImport(std::string_view text) {
  std::vector<ExportedValue> all;
  try {
    all = parseExport(text, "app/");
  } catch (const UsageError& error) {
    return checkError(error.what());
  }
  for (const ExportedValue& value : all) {
    require(value.key.starts_with("app/"), "every key gets the prefix");
    const ExportedValue again = parseExport("[" + exportedJson(value) + "]", "").at(0);
    require(again.key == value.key && again.bytes == value.bytes && again.ttl == value.ttl,
            "an entry round-trips");
  }
}

void checkTransaction(std::string_view text) try {
  const std::string body = parseTransaction(text, "FILE");
  if (!text.ends_with(body)) fuzz::requireJsonObject(body);  // JSON is passed on, and the node validates it.
} catch (const UsageError& error) {
  checkError(error.what());
}

}  // namespace
}  // namespace clusterkit::cli

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace clusterkit;
  const std::string_view text = fuzz::textOf(data, size);
  cli::checkImport(text);
  cli::checkTransaction(text);
  return 0;
}
