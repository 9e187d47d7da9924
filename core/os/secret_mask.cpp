#include "os/secret_mask.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace clusterkit {
namespace {

constexpr std::size_t kMinMaskedBytes = 4;

// Returns how many bytes at the start of `text` spell `secret`, or 0.
std::size_t spelledLength(std::string_view text, std::string_view secret, bool isCut) {
  std::size_t length = 0, matched = 0;
  for (; length < text.size() && matched < secret.size(); ++length) {
    const char c = text[length];
    if (c == secret[matched])
      ++matched;
    else if (matched == 0 || !std::string_view("'\"\\\r\n").contains(c))
      return 0;
  }
  return (isCut ? secret.size() : matched) < kMinMaskedBytes ? 0 : length;
}

}  // namespace

std::vector<std::string> splitSecrets(const std::vector<std::string>& secrets, std::string_view separators) {
  std::vector<std::string> parts;
  for (const std::string& secret : secrets)
    for (std::size_t start = 0, end = 0; start < secret.size(); start = end + 1) {
      end = std::min(secret.find_first_of(separators, start), secret.size());
      if (end - start >= kMinMaskedBytes) parts.push_back(secret.substr(start, end - start));
    }
  return parts;
}

std::vector<std::string> wordsOfSecrets(const std::vector<std::string>& secrets) {
  std::vector<std::string> words = splitSecrets(secrets, " /?&=");
  for (std::string& word : splitSecrets(secrets, " /?&=\"',;:\\")) words.push_back(std::move(word));
  return words;
}

std::string maskSecrets(std::string_view text, const std::vector<std::string>& secrets) {
  return maskExcerpt({{}, text}, secrets);
}

std::string maskExcerpt(const Excerpt& excerpt, const std::vector<std::string>& secrets) {
  if (secrets.empty()) return std::string(excerpt.text);
  const std::string joined = std::string(excerpt.before).append(excerpt.text);
  const std::string_view text = joined;
  std::string masked;
  std::size_t hiddenUntil = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    for (const std::string& secret : secrets)
      hiddenUntil = std::max(hiddenUntil, at + spelledLength(text.substr(at), secret, excerpt.isCut));
    if (at < excerpt.before.size()) continue;
    if (at >= hiddenUntil)
      masked += text[at];
    else if (!masked.ends_with("***"))
      masked += "***";
  }
  return masked;
}

}  // namespace clusterkit
