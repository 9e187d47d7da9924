#include "etcd/certificates.hpp"

#include <fstream>
#include <iterator>
#include <utility>

namespace clusterkit::etcd::v3 {
namespace {

std::string textOf(const std::string& file) {
  if (file.empty()) return {};
  std::ifstream in(file, std::ios::binary);
  if (!in) throw Error(CK_IO, file + ": cannot be read");
  return {std::istreambuf_iterator<char>(in), {}};
}

// gRPC would accept a broken file and fail every call without a reason, so core/tls validates the files
// first.
Pem readPem(const tls::Files& files) try {
  if (files != tls::Files{}) (void)tls::Context::forClient(files);
  return {textOf(files.authorities), textOf(files.certificate), textOf(files.key)};
} catch (const tls::FileError& error) {
  using Of = tls::FileError::Of;
  const std::string option = error.of() == Of::Certificate ? "tls_certificate"
                             : error.of() == Of::Key       ? "tls_key"
                                                           : "tls_authorities";
  throw Error(CK_INVALID, option + ": " + error.what());
} catch (const tls::SetupError& error) {
  throw Error(CK_UNSUPPORTED, error.what());
}

}  // namespace

// The stamps are taken first, so the next refresh() detects a change that happens while the files are read.
Certificates::Certificates(Host host, tls::Files files)
    : host_(host), files_(std::move(files)), stamps_(files_), pem_(readPem(files_)) {}

bool Certificates::refresh() {
  const tls::FileStamps now(files_);
  if (now == std::exchange(stamps_, now)) return false;
  try {
    pem_ = readPem(files_);
  } catch (const Error& error) {
    host_.log(CK_LOG_WARN, "etcd_certificates_refused", {{"error", error.what()}});
    return false;
  }
  host_.log(CK_LOG_INFO, "etcd_certificates_reloaded");
  return true;
}

}  // namespace clusterkit::etcd::v3
