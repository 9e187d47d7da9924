// Decides whether quotes around a value, and a comment after it, are part of the value. [ctl]
//
// | key                                              | quotes            | comment                          |
// | number, duration, choice, …, and withoutBlanks() | removed           | removed                          |
// | path                                             | removed           | removed, or refused if ambiguous |
// | secret, other strings and lists                  | part of the value | part of the value                |
//
// Blanks (`base/blanks.hpp`) around a value are removed, unless its bytes may identify something: a secret
// with a Unicode blank at an end is refused, and the cluster's name and a plugin's strings keep their blanks.
#pragma once

#include <clusterkit/plugin.h>

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

#include "options/section.hpp"

namespace clusterkit {

// This flag marks a string whose values never contain a space, such as a name or an address, or a list of
// such strings. It is private to the host; the options of plugins cannot have it.
constexpr std::uint32_t kOptionWithoutBlanks = 1u << 31;
constexpr ck_option withoutBlanks(ck_option row) {
  row.flags |= kOptionWithoutBlanks;
  return row;
}

// This flag marks a secret that its reader parses as a list, so that quotes around an item are no mistake. It
// is private to the host too.
constexpr std::uint32_t kOptionListSyntax = 1u << 30;
constexpr ck_option withListSyntax(ck_option row) {
  row.flags |= kOptionListSyntax;
  return row;
}

// Returns the text that the user meant, according to the table above. For an ambiguous path, throws
// std::invalid_argument with "what is wrong; allowed: what is allowed".
std::string meantText(const ck_option& row, const ConfigValue& value,
                      const std::filesystem::path& baseFolder);

// Works like meantText() for a value in a section of this kind, and also applies the rules for blanks in free
// text. Throws std::invalid_argument for an ambiguous secret or list too.
std::string meantTextIn(std::string_view kind, const ck_option& row, const ConfigValue& value,
                        const std::filesystem::path& baseFolder);

// Returns the text between the quotes that enclose all of `text`, or else all of `text`.
std::string_view unquoted(std::string_view text);
bool opensQuote(std::string_view text);

// Works like meantText() for a path. If a file or directory exists under the text as written, that text is
// kept: earlier versions created such data directories, and their data must be found again.
std::string meantPath(const ConfigValue& value, const std::filesystem::path& baseFolder);

// Returns whether the user wrote nothing but, where the table above removes them, quotes and a comment.
bool isEmptyValue(const ck_option& row, const ConfigValue& value);

// Returns whether an empty value may stand for an absent key. It may not if the key is required, protects
// something, or says where the data is, because a template prints nothing for a misspelled variable, too.
bool mayBeEmpty(const ConfigSection& section, const ck_option& row);

// Returns the right form if `text` has a variable or a list in another program's syntax, and otherwise an
// empty string. The hint does not quote the text, which may be a secret.
std::string syntaxHint(std::string_view text);

// Returns why a valid value may not be what the user meant, or an empty string. It does not quote the value.
std::string doubtAbout(const ck_option& row, const ConfigValue& value);

}  // namespace clusterkit
