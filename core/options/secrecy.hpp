// The one rule for what errors, the log, a reload and --print-config show of a configured value:
//
// * A value of the type `secret` is never shown.
// * Neither is a plugin's free text, which may be a webhook's URL or a script's arguments. Its default and
//   the transport's addresses are exceptions.
// * Any other value is shown without the user, password and query of a URL, or a command's arguments.
// * Of a malformed line, only a text that is certainly a key is shown. Any other part may be a secret.
//
// The functions are pure.
#pragma once

#include <clusterkit/plugin.h>

#include <optional>
#include <string>
#include <string_view>

namespace clusterkit {

inline constexpr const char* kHiddenValue = "(hidden)";

// Returns whether `row` is a string or list that a plugin declares for a section of this kind.
bool isPluginText(std::string_view kind, const ck_option& row);

// Returns what may be shown of `text`, the value of `row` in a section of this kind, or nothing.
std::optional<std::string> visibleValue(std::string_view kind, const ck_option& row, const std::string& text);

// Applies only the last part of the rule, for a key of the host that is not a secret.
std::string withoutCredentials(std::string_view key, const std::string& text);

// Returns the letters, digits, `_`, `-` and `.` at the start of `text`.
std::string_view leadingName(std::string_view text);

// Returns the key of a line that begins with a name, a blank and `=`, and otherwise an empty text. Without
// the blank, the line may be a secret that contains `=`, as base64 does.
std::string_view evidentKey(std::string_view line);

// Returns whether the text after the first `=` is empty or more padding, so that the text before it may be a
// secret in base64.
bool isPadding(std::string_view value);

// Returns whether a key protects something, as far as its name tells. This is all that is known about a
// misspelled key, and plugins do not declare it.
bool concernsSecurity(std::string_view key);

}  // namespace clusterkit
