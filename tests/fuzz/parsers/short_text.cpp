// Parses the input as each of the short values that users write: addresses, URLs, units and permissions.
#include "base/base64.hpp"
#include "base/units.hpp"
#include "cluster/model/access_rules.hpp"
#include "fuzz/input.hpp"
#include "fuzz/require.hpp"
#include "net/url.hpp"

namespace clusterkit {
namespace {

using fuzz::require;

void checkUrl(const std::optional<Url>& url) {
  if (!url) return;
  const std::string text = (url->secure ? "https://" : "http://") + url->authority() + url->target;
  require(isVisibleAscii(text), "a URL cannot inject a line into a request", text);
  const auto again = parseUrl(text);
  require(
      again && again->secure == url->secure && again->server == url->server && again->target == url->target,
      "a URL round-trips", text);
}

void checkAddresses(std::string_view text) {
  if (const auto address = parseAddress(text)) {
    require(isVisibleAscii(address->host), "a host is visible ASCII");
    require(parseAddress(toString(*address)) == address, "an address round-trips");
  }
  checkUrl(parseUrl(text));
  checkUrl(redirected({false, {"localhost", 8080}, "/a/b?c"}, text));
}

void checkValues(std::string_view text) {
  const auto goDuration = parseGoDuration(text);
  require(!goDuration || goDuration->count() >= 0, "a Go duration is not negative");
  if (const auto duration = parseDuration(text)) {
    require(parseDuration(formatDuration(*duration)) == duration, "a duration round-trips");
    require(goDuration == duration || text.contains('d'), "Go's syntax includes ours, apart from days");
  }
  if (const auto size = parseSize(text)) require(parseSize(formatSize(*size)) == size, "a size round-trips");
  require(fromBase64(toBase64(text)) == text, "Base64 round-trips");
  if (const auto bytes = fromBase64(text))
    require(bytes->size() * 4 <= text.size() * 3, "Base64 yields at most 6 bits per character");
}

void checkPermission(std::string_view text) try {
  const AccessRule rule = parseRule(text);
  require(textOf(rule) == text, "a permission round-trips");
  require(permits({rule}, rule) && permits(everyRule(), rule), "a permission can be granted");
  require(permits({rule}, {rule.area, AccessRight::Write}) ==
              (text.ends_with("=write") && text.find(':') == text.npos),
          "a permission grants no more than its text says");
} catch (const std::invalid_argument& error) {
  fuzz::requirePrintableLine(error.what());
}

}  // namespace
}  // namespace clusterkit

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace clusterkit;
  const std::string_view text = fuzz::textOf(data, size);
  checkAddresses(text);
  checkValues(text);
  checkPermission(text);
  return 0;
}
