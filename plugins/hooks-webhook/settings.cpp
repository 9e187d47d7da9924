#include "settings.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <stdexcept>

#include "base/blanks.hpp"
#include "base/text.hpp"
#include "http/common/query.hpp"
#include "target.hpp"

namespace clusterkit::webhook {
namespace {

// RFC 9110, 5.6.2: what a header's name is made of.
bool isToken(const std::string& text) {
  static constexpr std::string_view marks = "!#$%&'*+-.^_`|~";
  return !text.empty() && std::all_of(text.begin(), text.end(), [](unsigned char c) {
    return (c < 0x80 && std::isalnum(c) != 0) || marks.find(static_cast<char>(c)) != std::string_view::npos;
  });
}

bool isFieldValue(const std::string& text) {
  return std::all_of(text.begin(), text.end(),
                     [](unsigned char c) { return c == '\t' || (c >= ' ' && c != 0x7f); });
}

// What this plugin sets itself, and what would change how the request or its answer is framed.
bool isReserved(const std::string& name) {
  static constexpr std::array<std::string_view, 13> names = {
      "host",       "content-type",     "content-length", "content-encoding", "transfer-encoding",
      "connection", "keep-alive",       "user-agent",     "idempotency-key",  "expect",
      "te",         "proxy-connection", "upgrade"};
  return std::find(names.begin(), names.end(), name) != names.end() || name.starts_with("x-clusterkit-");
}

// A value may be a credential, so errors name the header only.
http::Header parseHeader(const std::string& item, const std::string& place) {
  const auto refuse = [&](const std::string& what) {
    throw Error(CK_INVALID, place + " " + what + "; allowed: \"Name: value\" without control characters");
  };
  const std::size_t colon = item.find(':');
  if (colon == std::string::npos) refuse("has no colon");
  http::Header header{item.substr(0, colon), withPlainSpaces(withoutOuterBlanks(item.substr(colon + 1)))};
  if (!isToken(header.name)) refuse("has a name with a character that is not allowed in one");
  if (!isFieldValue(header.value)) refuse("('" + header.name + "') has a control character in its value");
  if (isReserved(lowered(header.name)))
    refuse("('" + header.name + "') is a header that the webhook sets itself");
  return header;
}

// An empty file is refused, because it may be half written, and the receiver could reject the event for that.
std::string readHeadersFile(const std::string& path) {
  constexpr std::uintmax_t kMaxBytes = 65536;
  std::error_code error;
  const std::uintmax_t size = std::filesystem::file_size(path, error);
  if (error) throw Error(CK_INVALID, "headers_file: " + error.message());
  if (size == 0 || size > kMaxBytes) throw Error(CK_INVALID, "headers_file: must have 1 byte to 64KiB");
  std::string text(size, '\0');
  if (!std::ifstream(path).read(text.data(), std::ssize(text)))
    throw Error(CK_INVALID, "headers_file: cannot be read");
  return text;
}

std::set<int> readRetryStatuses(const Config& config) {
  std::set<int> statuses;
  for (const std::string& item : config.list("retry_statuses")) {
    const std::uint64_t status = http::parseDecimal(item).value_or(0);
    if (status < 300 || status > 599)
      throw Error(CK_INVALID, "retry_statuses: has the item " + inQuotes(item) +
                                  "; allowed: HTTP statuses from 300 to 599, separated by commas");
    statuses.insert(static_cast<int>(status));
  }
  return statuses;
}

tls::Files readTls(const Config& config, const Url& target) {
  tls::Files tls{.certificate = config.str("cert_file"),
                 .key = config.str("key_file"),
                 .authorities = config.str("ca_file"),
                 .anyServer = config.str("verify") == "none",
                 .lenient = true};
  if (!target.secure)
    for (const char* name : {"ca_file", "cert_file", "key_file"})
      if (config.has(name))
        throw Error(CK_INVALID, std::string(name) + ": the url is http; allowed with https only");
  if (tls.certificate.empty() != tls.key.empty())
    throw Error(CK_INVALID, tls.key.empty() ? "key_file: is missing; cert_file needs it"
                                            : "cert_file: is missing; key_file needs it");
  if (tls.anyServer && !tls.authorities.empty())
    throw Error(CK_INVALID, "ca_file: is of no use with verify = none; remove one of them");
  return tls;
}

}  // namespace

std::vector<http::Header> currentHeaders(const Settings& settings) {
  std::vector<http::Header> headers = settings.headers;
  if (settings.headersFile.empty()) return headers;
  std::size_t number = 0;
  for (std::string& line : splitWithoutBlanks(readHeadersFile(settings.headersFile), '\n')) {
    ++number;
    if (line.ends_with('\r')) line.pop_back();
    if (!line.empty()) headers.push_back(parseHeader(line, "headers_file: line " + std::to_string(number)));
  }
  return headers;
}

Settings readSettings(const Config& config) {
  Settings settings;
  try {
    settings.target = parseTarget(config.str("url"));
  } catch (const std::invalid_argument& error) {
    throw Error(CK_INVALID, std::string("url: ") + error.what());
  }
  settings.secret = config.str("secret");
  std::size_t number = 0;
  for (const std::string& item : config.list("headers"))
    settings.headers.push_back(parseHeader(item, "headers: item " + std::to_string(++number)));
  settings.headersFile = config.str("headers_file");
  currentHeaders(settings);  // refuses an invalid file
  settings.batch = static_cast<std::uint32_t>(config.num("batch"));
  settings.retryStatuses = readRetryStatuses(config);
  settings.connectTimeout = config.duration("connect_timeout");
  settings.tls = readTls(config, settings.target);
  return settings;
}

}  // namespace clusterkit::webhook
