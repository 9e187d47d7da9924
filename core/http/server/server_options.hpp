// What an HTTP server allows its clients. The defaults are the documented limits.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "http/admission/write_window.hpp"
#include "http/parser/request_parser.hpp"
#include "tls/server_context.hpp"

namespace clusterkit::http {

struct ServerOptions {
  // "127.0.0.1:8080", "[::1]:8080", "localhost:8080" (all its addresses), "[::]:8080" (IPv4, too); ":8080"
  // means loopback; port 0 takes a free one.
  std::string listen = "127.0.0.1:8080";
  // The server also listens on these addresses, which have the same form.
  std::vector<std::string> alsoListen;
  std::shared_ptr<tls::ServerContext> tls;  // null: without TLS
  bool alsoPlain = false;                   // with TLS: whether clients without it are served, too
  std::vector<std::string> plainPaths;      // with TLS: a GET of these is served without it, too
  ParserLimits parser;
  std::size_t maxConnections = 4096;
  std::size_t maxConnectionsPerSource = 1024;  // per client address
  bool reservesDescriptors =
      false;  // whether clients are refused before they use the reserve of os/open_files.hpp
  std::size_t bodyBytesInFlight = 256 * 1024 * 1024;
  std::shared_ptr<WriteWindow> writes = std::make_shared<WriteWindow>();  // never null; servers may share one
  std::size_t responseBytes = 256 * 1024 * 1024;  // of large ones that clients have not read yet
  std::size_t streamBacklogBytes = 256 * 1024;    // of a stream, sent but not yet read by its client
  std::chrono::milliseconds requestTimeout{
      10000};  // from the first byte of a request to its last; of a TLS handshake
  std::chrono::milliseconds answerTimeout{30000};    // for a handler that does not say otherwise
  std::chrono::milliseconds writeTimeout{20000};     // without any progress
  std::chrono::milliseconds idleTimeout{60000};      // between requests
  std::chrono::milliseconds streamHeartbeat{15000};  // after the last thing that was sent
  std::chrono::milliseconds drainTimeout{2000};      // reading on after an answer that ends the connection
};

}  // namespace clusterkit::http
