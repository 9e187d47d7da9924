// A CA that issues the certificates for one test.
#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "support/temp_dir.hpp"

struct evp_pkey_st;
struct x509_st;

namespace clusterkit::test {

// Certificate has the paths of two PEM files.
struct Certificate {
  std::string certificate, key;
};

class TestAuthority {
 public:
  explicit TestAuthority(const std::string& name = "Test authority");

  struct Wish {
    std::string commonName = {};  // Empty means that the certificate has no common name.
    // This is subjectAltName in the syntax of openssl.cnf, or empty for none.
    std::string hosts = "IP:127.0.0.1,DNS:localhost";
    int beginsIn = -3600, endsIn = 3600;  // seconds from now
    std::string passphrase = {};          // This encrypts the key's file, unless it is empty.
  };
  // Issues a certificate, and writes it to FILE.pem and FILE.key. Existing files are replaced.
  Certificate issue(const std::string& file, const Wish& wish) const;
  Certificate issue(const std::string& name) const { return issue(name, {.commonName = name}); }

  std::string file() const { return (directory_.path() / "authority.pem").string(); }
  const std::filesystem::path& folder() const { return directory_.path(); }

 private:
  TempDir directory_;
  std::shared_ptr<evp_pkey_st> key_;
  std::shared_ptr<x509_st> certificate_;
};

}  // namespace clusterkit::test
