// Validates a client's credentials before they are used, so that a wrong file is reported at the start.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "http/client/client_access.hpp"

namespace clusterkit::http {

// Returns the token in `text`, without a UTF-8 byte order mark and surrounding white space. Returns nothing
// unless that is one word of at most 4096 visible ASCII characters.
std::optional<std::string> parseToken(std::string_view text);
// Reads a token from a file. Throws std::runtime_error, whose message has the file's name but never its
// contents.
std::string readToken(const std::string& file);

// Validates `given`, and returns it in normalized form, or null if it has no token and nothing asks for TLS.
// A CA, a certificate, or one address with https:// selects TLS for all addresses without a scheme. Throws
// std::runtime_error for an unreadable file, a malformed token, both a token and a token file, or a
// certificate without its key or the reverse.
std::shared_ptr<const ClientAccess> checkedAccess(ClientAccess given,
                                                  const std::vector<std::string>& addresses);

}  // namespace clusterkit::http
