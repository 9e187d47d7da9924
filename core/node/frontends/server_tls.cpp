#include "node/frontends/server_tls.hpp"

#include <chrono>

namespace clusterkit {
namespace {

using tls::FileError;
using tls::ServerContext;

const char* keyOf(FileError::Of of) {
  switch (of) {
    case FileError::Of::Certificate: return "tls_certificate";
    case FileError::Of::Key: return "tls_key";
    case FileError::Of::Authorities: return "tls_authorities";
  }
  return "";
}

void warn(const std::string& warning, Log& log) {
  if (!warning.empty()) log.warn("certificate_not_valid", {{"reason", warning}});
}

void report(const ServerContext::News& news, const std::string& certificate, Log& log) {
  if (news.what == ServerContext::News::What::Refused) {
    log.error("tls_files_refused",
              {{"reason", news.text}, {"effect", "the files that were read before stay in use"}});
    return;
  }
  log.info("tls_files_read", {{"certificate", certificate}});
  warn(news.text, log);
}

}  // namespace

std::shared_ptr<ServerContext> serverTls(const Settings& settings, Log& log) {
  const HttpSettings& http = settings.http;
  if (http.tls.certificate.empty()) return nullptr;
  try {
    auto context = std::make_shared<ServerContext>(
        http.tls, http.tlsClients,
        [&log, certificate = http.tls.certificate](const ServerContext::News& news) {
          report(news, certificate, log);
        });
    warn(context->at(std::chrono::steady_clock::now())->warning(), log);
    return context;
  } catch (const FileError& error) {
    for (const ConfigSection& section : settings.sections)
      if (section.kind == "http")
        throw coreOptions(settings, section).fault(keyOf(error.of()), error.reason());
    throw;
  }
}

}  // namespace clusterkit
