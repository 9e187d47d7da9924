#include "tls/pem_file.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <system_error>

#include "os/owned_descriptor.hpp"

namespace clusterkit::tls {
namespace {

constexpr std::size_t kLargestFile = 16 * 1024 * 1024;

// OpenSSL's default would ask for the passphrase at the terminal, and a daemon has none.
int noPassphrase(char*, int, int, void* asked) {
  *static_cast<bool*>(asked) = true;
  return -1;
}

std::string readWhole(FileError::Of of, const std::string& file) {
  const auto failed = [&] { return FileError(of, file, std::generic_category().message(errno)); };
  const OwnedDescriptor opened(::open(file.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  if (!opened.open()) throw failed();
  std::string text;
  std::array<char, 65536> piece;
  for (;;) {
    const ssize_t size = ::read(opened.get(), piece.data(), piece.size());
    if (size == 0) return text;
    if (size < 0 && errno == EINTR) continue;
    if (size < 0) throw failed();
    text.append(piece.data(), static_cast<std::size_t>(size));
    if (text.size() > kLargestFile) throw FileError(of, file, "is too large for a PEM file");
  }
}

Owned<BIO> reading(const std::string& text) {
  return Owned<BIO>(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())));
}

}  // namespace

std::vector<Owned<X509>> readCertificates(FileError::Of of, const std::string& file) {
  const std::string text = readWhole(of, file);
  const Owned<BIO> in = reading(text);
  std::vector<Owned<X509>> all;
  while (X509* next = PEM_read_bio_X509_AUX(in.get(), nullptr, nullptr, nullptr)) all.emplace_back(next);
  // The last attempt found either the end of the file or a damaged certificate.
  const bool atEnd = ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
  ERR_clear_error();
  if (!atEnd)
    throw FileError(of, file, "certificate " + std::to_string(all.size() + 1) + " in it is damaged");
  if (all.empty())
    throw FileError(of, file, "holds no certificate; allowed: PEM, -----BEGIN CERTIFICATE-----");
  return all;
}

Owned<EVP_PKEY> readKey(const std::string& file) {
  const std::string text = readWhole(FileError::Of::Key, file);
  const Owned<BIO> in = reading(text);
  bool asked = false;
  Owned<EVP_PKEY> key(PEM_read_bio_PrivateKey(in.get(), nullptr, noPassphrase, &asked));
  ERR_clear_error();
  if (key) return key;
  throw FileError(
      FileError::Of::Key, file,
      asked ? "the key is encrypted with a passphrase; store it without one and let only its user read it"
            : "holds no private key; allowed: PEM, -----BEGIN PRIVATE KEY-----");
}

}  // namespace clusterkit::tls
