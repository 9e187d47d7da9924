// What people give to be let in, checked before it is used: so that a wrong file is named at the start.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "http/client/client_access.hpp"

namespace clusterkit::http {

// The token in a text, without a UTF-8 byte order mark and white space around it. Nothing: it is none.
std::optional<std::string> parseToken(std::string_view text);
// The same of a file. Throws std::runtime_error with the file's name, never with what is in it.
std::string readToken(const std::string& file);

// Whoever names an authority or a certificate, or one address with https://, wants TLS also where an address does not say
// it. Null: nothing was given. Throws std::runtime_error for files that cannot be read, and for half a pair.
std::shared_ptr<const ClientAccess> checkedAccess(ClientAccess given,
                                                  const std::vector<std::string>& addresses);

}  // namespace clusterkit::http
