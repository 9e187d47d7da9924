#include "http/client/checked_access.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <stdexcept>
#include <system_error>

#include "base/text_encoding.hpp"
#include "http/client/node_url.hpp"
#include "http/client/token_file.hpp"
#include "net/url.hpp"

namespace clusterkit::http {
namespace {

constexpr std::size_t kMaxToken = 4096, kMaxTokenFile = 8192;

void checkReadable(const std::string& file) {
  if (::access(file.c_str(), R_OK) != 0)
    throw std::runtime_error(file + ": " + std::generic_category().message(errno));
}

bool isFile(const std::string& path) {
  struct stat found {};
  return ::stat(path.c_str(), &found) == 0 && S_ISREG(found.st_mode);
}

}  // namespace

std::optional<std::string> parseToken(std::string_view text) {
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF", kWhiteSpace = " \t\r\n\v\f";
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  text.remove_prefix(std::min(text.find_first_not_of(kWhiteSpace), text.size()));
  text = text.substr(0, text.find_last_not_of(kWhiteSpace) + 1);
  if (text.empty() || text.size() > kMaxToken || !isVisibleAscii(text)) return std::nullopt;
  return std::string(text);
}

std::string readToken(const std::string& file) {
  checkReadable(file);
  std::ifstream in(file, std::ios::binary);
  std::string text(kMaxTokenFile + 1, '\0');
  in.read(text.data(), static_cast<std::streamsize>(text.size()));
  text.resize(static_cast<std::size_t>(in.gcount()));
  if (auto token = parseToken(text); token && text.size() <= kMaxTokenFile) return *std::move(token);
  if (hasUtf16Mark(text)) throw std::runtime_error(file + " is in UTF-16; save it as UTF-8");
  throw std::runtime_error(file + " holds no token: expected one word, as issued by the node");
}

std::shared_ptr<const ClientAccess> checkedAccess(ClientAccess given,
                                                  const std::vector<std::string>& addresses) {
  if (!given.token.empty() && !given.tokenFile.empty())
    throw std::runtime_error("a token and a file with a token: give one of them");
  if (!given.token.empty()) {
    const auto token = parseToken(given.token);
    if (!token) throw std::runtime_error("the token is malformed: expected one word, as issued by the node");
    given.token = *token;
  }
  if (!given.tokenFile.empty()) {
    const std::string token = TokenFile::named(given.tokenFile).read();
    if (!isFile(given.tokenFile)) {  // A pipe can be read only once.
      given.token = token;
      given.tokenFile.clear();
    }
  }
  if (given.certificate.empty() != given.key.empty())
    throw std::runtime_error(given.key.empty() ? "a certificate needs its key"
                                               : "a key needs its certificate");
  for (const std::string* file : {&given.authorities, &given.certificate, &given.key})
    if (!file->empty()) checkReadable(*file);
  const bool overTls = !given.authorities.empty() || !given.certificate.empty() ||
                       std::any_of(addresses.begin(), addresses.end(), namesTls);
  if (overTls) given.scheme = Scheme::Tls;
  if (!overTls && given.token.empty() && given.tokenFile.empty()) return nullptr;
  return std::make_shared<const ClientAccess>(std::move(given));
}

}  // namespace clusterkit::http
