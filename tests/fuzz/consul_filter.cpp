// A client's `?filter=`. What follows the first NUL is a text that another client has registered.
#include <optional>

#include "base/json_text.hpp"
#include "base/utf8.hpp"
#include "consul/filter/filter.hpp"
#include "consul/filter/filter_error.hpp"
#include "fuzz/input.hpp"
#include "fuzz/require.hpp"

namespace clusterkit::consul::filter {
namespace {

std::string instanceWith(std::string_view text) {
  JsonText json;
  json.beginObject().key("Service").beginObject().key("Meta").beginObject().field(text, text).endObject();
  json.key("Tags").beginArray().string("eu").string(text).endArray().field("Port", std::uint64_t{80});
  json.field("ID", text).endObject().key("Checks").beginArray();
  for (const char* status : {"passing", "critical"})
    json.beginObject().field("Output", text).field("Status", status).endObject();
  return json.endArray().endObject().take();
}

// Nothing: the filter is refused.
std::optional<bool> verdictOn(const std::string& instance, const std::string& expression) {
  try {
    return Filter(expression, healthFields()).accepts(instance);
  } catch (const FilterError& error) {
    const std::string_view line = error.what();
    fuzz::require(
        !line.empty() && line.size() < 1024 && isUtf8(line) && line.find_first_of("\r\n") == line.npos,
        "a refusal is one short line", line);
    return std::nullopt;
  }
}

void tryFilter(std::string_view input) {
  const std::string expression(input.substr(0, input.find('\0')));
  const std::string text = cutUtf8(input.substr(std::min(input.size(), expression.size() + 1)), 1000);
  const std::string instance = instanceWith(text);
  std::string byId = "Service.ID == ";
  appendJsonString(byId, text);
  fuzz::require(verdictOn(instance, byId) == true, "every text is found as it was written", byId);
  if (const auto verdict = verdictOn(instance, expression))
    fuzz::require(verdictOn(instance, "not (" + expression + ")") != verdict, "not turns a verdict",
                  expression);
}

}  // namespace
}  // namespace clusterkit::consul::filter

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  clusterkit::consul::filter::tryFilter(clusterkit::fuzz::textOf(data, size));
  return 0;
}
