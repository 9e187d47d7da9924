#include "options/secrecy.hpp"

#include <algorithm>

#include "base/blanks.hpp"
#include "base/text.hpp"
#include "base/url_credentials.hpp"
#include "options/written_value.hpp"

namespace clusterkit {

// The host's own text keys in a sink's section all have the flag kOptionWithoutBlanks.
bool isPluginText(std::string_view kind, const ck_option& row) {
  if ((row.type != CK_TYPE_STRING && row.type != CK_TYPE_LIST) || (row.flags & kOptionWithoutBlanks) != 0)
    return false;
  const std::string_view key = row.name;
  if (kind == "transport") return key != "listen" && key != "advertise";
  return kind == "sink" || kind == "store" || kind == "consensus";
}

std::optional<std::string> visibleValue(std::string_view kind, const ck_option& row,
                                        const std::string& text) {
  const bool isDefault = text.empty() || (row.fallback != nullptr && text == row.fallback);
  const bool isArguments = std::string_view(row.name) == "check_args";
  if (row.type == CK_TYPE_SECRET || ((isArguments || isPluginText(kind, row)) && !isDefault))
    return std::nullopt;
  return withoutCredentials(row.name, text);
}

std::string withoutCredentials(std::string_view key, const std::string& text) {
  const bool mayBeCommand = key == "check" || key == "check_command" || key == "command";
  const std::string shown =
      withCredentialsHidden(mayBeCommand ? withPlainSpaces(withoutOuterBlanks(text)) : text);
  const std::size_t end = mayBeCommand ? shown.find_first_of(" \t?") : shown.find('?', shown.find("://"));
  return end == std::string::npos ? shown : shown.substr(0, end + 1) + kHiddenValue;
}

std::string_view leadingName(std::string_view text) {
  return text.substr(
      0, text.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-."));
}

std::string_view evidentKey(std::string_view line) {
  line = withoutLeadingBlanks(line);
  const std::string_view name = leadingName(line), rest = line.substr(name.size());
  return !rest.starts_with('=') && withoutLeadingBlanks(rest).starts_with('=') ? name : std::string_view();
}

bool isPadding(std::string_view value) { return value.find_first_not_of('=') == value.npos; }

bool concernsSecurity(std::string_view key) {
  constexpr std::string_view kStems[] = {"tls",    "ssl",   "cert",     "key",      "auth",
                                         "secret", "secur", "password", "token",    "credential",
                                         "verify", "crypt", "headers",  "isolation"};
  return ("_" + std::string(key) + "_").find("_ca_") != std::string::npos ||
         std::ranges::any_of(kStems, [key](std::string_view stem) { return key.find(stem) != key.npos; });
}

}  // namespace clusterkit
