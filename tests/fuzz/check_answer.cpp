// What a server answers to an HTTP check.
#include "base/utf8.hpp"
#include "fuzz/input.hpp"
#include "fuzz/require.hpp"
#include "services/checks/http_dialog.hpp"

namespace clusterkit {
namespace {

// In pieces of this size, up to the point where a check stops to read.
std::string judged(std::string_view response, std::size_t piece) {
  HttpDialog dialog({}, {{false, {"127.0.0.1", 1}, "/a/b"}});
  for (;;) {
    const CheckDialog::Step step = dialog.take(response.substr(0, piece), response.empty());
    if (std::holds_alternative<CheckDialog::Reconnect>(step)) return dialog.takeBytesToSend();
    if (const auto* result = std::get_if<CheckResult>(&step)) {
      fuzz::require(result->output.size() <= kMaxCheckOutput && isUtf8(result->output),
                    "an output has its limits");
      return std::to_string(static_cast<int>(result->status)) + result->output;
    }
    fuzz::require(!response.empty(), "a closed connection ends the check");
    response.remove_prefix(std::min(piece, response.size()));
  }
}

}  // namespace
}  // namespace clusterkit

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace clusterkit;
  const std::string_view response = fuzz::textOf(data, size);
  fuzz::require(judged(response, response.size() + 1) == judged(response, 3),
                "how the bytes are cut changes nothing", response);
  return 0;
}
