// Extracts the token and the TLS files from the options of a public class. All of them use the same names.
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
