// The options of the library's classes have the same names for a token and for TLS.
#pragma once

#include "http/client/checked_access.hpp"

namespace clusterkit {

template <class Options>
http::ClientAccess givenBy(const Options& options) {
  return {.token = options.token,
          .tokenFile = options.tokenFile,
          .authorities = options.authorities,
          .certificate = options.certificate,
          .key = options.key};
}

}  // namespace clusterkit
