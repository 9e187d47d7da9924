// Hides secrets in the output of another program, before that output is logged or becomes part of an error.
// The functions are pure. They ignore a secret of fewer than four bytes: it would match ordinary text, and
// the remaining letters of that text would reveal it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace clusterkit {

// Returns the parts of `secrets` between any of the `separators`.
std::vector<std::string> splitSecrets(const std::vector<std::string>& secrets, std::string_view separators);

// Returns the words of `secrets` that a program may cite alone, such as the token of a header or a URL.
std::vector<std::string> wordsOfSecrets(const std::vector<std::string>& secrets);

// Returns `text` with "***" in place of each of the `secrets`. The text may end within a secret, and may have
// the additional quotes and backslashes with which a shell or JSON escapes it, or line breaks.
std::string maskSecrets(std::string_view text, const std::vector<std::string>& secrets);

// An Excerpt is a part of a longer output, so a secret may cross both of its ends.
struct Excerpt {
  std::string_view before;  // This output precedes the text, and is not returned.
  std::string_view text;
  bool isCut = false;  // The text ends at a limit, so even the first byte of a secret is masked there.
};
std::string maskExcerpt(const Excerpt& excerpt, const std::vector<std::string>& secrets);

}  // namespace clusterkit
