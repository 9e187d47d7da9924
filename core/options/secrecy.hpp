// The one rule for what errors, the log, a reload and --print-config show of a configured value:
//
// * A value of the type `secret` is never shown.
// * Neither is a plugin's free text, which may be a webhook's URL or a script's arguments. Its default and
//   the transport's addresses are exceptions.
// * Any other value is shown without the user, password and query of a URL, or a command's arguments.
//
// The functions are pure.
#pragma once

#include <clusterkit/plugin.h>

#include <optional>
#include <string>
#include <string_view>

namespace clusterkit {

inline constexpr const char* kHiddenValue = "(hidden)";

// Returns what may be shown of `text`, the value of `row` in a section of this kind, or nothing.
std::optional<std::string> visibleValue(std::string_view kind, const ck_option& row, const std::string& text);

// Applies only the last part of the rule, for a key of the host that is not a secret.
std::string withoutCredentials(std::string_view key, const std::string& text);

// Returns what may be shown of a malformed key, in quotes. The text before the first `=` may contain a secret
// in base64, as in "secret: c2VjcmV0cw==", or be one.
std::string citedKey(std::string_view text);

// Returns whether a key protects something, as far as its name tells. This is all that is known about a
// misspelled key, and plugins do not declare it.
bool concernsSecurity(std::string_view key);

}  // namespace clusterkit
