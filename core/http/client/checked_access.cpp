#include "http/client/checked_access.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <stdexcept>
#include <system_error>

namespace clusterkit::http {
namespace {

constexpr std::size_t kLongestToken = 4096;

void checkReadable(const std::string& file) {
  if (::access(file.c_str(), R_OK) != 0)
    throw std::runtime_error(file + ": " + std::generic_category().message(errno));
}

bool isFile(const std::string& path) {
  struct stat found {};
  return ::stat(path.c_str(), &found) == 0 && S_ISREG(found.st_mode);
}

// What can stand in a header.
bool isToken(std::string_view text) {
  return !text.empty() && text.size() <= kLongestToken &&
         std::all_of(text.begin(), text.end(), [](char c) { return c > ' ' && c < '\x7f'; });
}

}  // namespace

std::string readToken(const std::string& file) {
  checkReadable(file);
  std::ifstream in(file, std::ios::binary);
  std::string token;
  in.width(kLongestToken + 1);
  char more = 0;
  if (!(in >> token) || !isToken(token) || in >> more)
    throw std::runtime_error(file + " holds no token: allowed is one word, as the node has told it");
  return token;
}

std::shared_ptr<const ClientAccess> checkedAccess(ClientAccess given,
                                                  const std::vector<std::string>& addresses) {
  if (!given.token.empty() && !given.tokenFile.empty())
    throw std::runtime_error("a token and a file with a token: give one of them");
  if (!given.token.empty() && !isToken(given.token))
    throw std::runtime_error("the token is none: allowed is one word, as the node has told it");
  if (!given.tokenFile.empty()) {
    const std::string token = readToken(given.tokenFile);
    if (!isFile(given.tokenFile)) {  // a pipe can be read once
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
                       std::any_of(addresses.begin(), addresses.end(), [](const std::string& address) {
                         return address.starts_with("https://");
                       });
  if (overTls) given.scheme = Scheme::Tls;
  if (!overTls && given.token.empty() && given.tokenFile.empty()) return nullptr;
  return std::make_shared<const ClientAccess>(std::move(given));
}

}  // namespace clusterkit::http
