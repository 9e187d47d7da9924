// Recognizes the characters that word processors, web pages and input methods put in place of ASCII, so that
// a message can name what its reader cannot see. The functions are pure.
#pragma once

#include <string>
#include <string_view>

namespace clusterkit {

// Names the first Unicode space, invisible character, dash or full-width form in `text`, as in "U+2013 in
// place of '-'", and nothing else of the text. Returns an empty string if there is none.
std::string firstLookalike(std::string_view text);

// Returns "; it has " and that name for the end of an error, or an empty string. Blanks next to a comma or at
// an end are not named, because they are ignored.
std::string lookalikeHint(std::string_view text);

// Returns whether a word processor may have made the start of `word` from the hyphens of an option.
bool startsWithLongDash(std::string_view word);

// Returns whether a list has a full-width comma that may be meant to separate items. That excludes one in
// double quotes, and one in the value of key=value that no further = follows.
bool hasWideComma(std::string_view list);

}  // namespace clusterkit
