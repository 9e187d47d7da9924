// Files that cannot be used, and the one line that says why.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tls/two_ends.hpp"

namespace clusterkit::tls::test {
namespace {

using testing::HasSubstr;
using Of = FileError::Of;

class TlsFiles : public testing::Test {
 protected:
  static void expectRefused(const Files& files, Of of, const std::string& file, const std::string& reason) {
    try {
      (void)Context::forServer(files, ClientCertificates::Optional);
      ADD_FAILURE() << "taken: " << reason;
    } catch (const FileError& error) {
      EXPECT_EQ(error.of(), of);
      EXPECT_THAT(error.what(), HasSubstr(file + ": "));
      EXPECT_THAT(error.reason(), HasSubstr(reason));
    }
  }
  std::string write(const std::string& name, const std::string& text) {
    return directory_.write(name, text).string();
  }

  clusterkit::test::TempDir directory_;
  TestAuthority authority_;
  const Certificate own_ = authority_.issue("own");
  const std::string missing_ = (directory_.path() / "missing.pem").string();
};

TEST_F(TlsFiles, ThatAreMissingOrNoneAreNamed) {
  expectRefused({missing_, own_.key, authority_.file()}, Of::Certificate, missing_, "No such file");
  expectRefused({own_.certificate, missing_, authority_.file()}, Of::Key, missing_, "No such file");
  expectRefused({own_.certificate, own_.key, missing_}, Of::Authorities, missing_, "No such file");
  const std::string directory = directory_.path().string();
  expectRefused({directory, own_.key, authority_.file()}, Of::Certificate, directory, "Is a directory");
}

// As `openssl x509 -trustout` writes them, and Red Hat's bundle has them.
TEST_F(TlsFiles, MayHoldAuthoritiesAsTrustedCertificates) {
  std::string text = clusterkit::test::readFile(authority_.file());
  for (const std::string edge : {"-----BEGIN ", "-----END "})
    text.insert(text.find(edge) + edge.size(), "TRUSTED ");
  EXPECT_NO_THROW((void)Context::forClient({.authorities = write("trusted.pem", text)}));
}

TEST_F(TlsFiles, ThatHoldSomethingElseAreNamed) {
  const std::string words = write("words.pem", "no certificate\n");
  expectRefused({words, own_.key, authority_.file()}, Of::Certificate, words, "holds no certificate");
  expectRefused({own_.certificate, words, authority_.file()}, Of::Key, words, "holds no private key");
  expectRefused({own_.certificate, own_.key, words}, Of::Authorities, words, "holds no certificate");
  const std::string text = clusterkit::test::readFile(own_.certificate);
  const std::string damaged = write("damaged.pem", text + std::string(text).replace(60, 4, "####"));
  expectRefused({damaged, own_.key, authority_.file()}, Of::Certificate, damaged,
                "certificate 2 in it is damaged");
}

TEST_F(TlsFiles, AKeyHasToBelongToItsCertificateAndToBeReadable) {
  const Certificate other = authority_.issue("other");
  expectRefused({own_.certificate, other.key, authority_.file()}, Of::Key, other.key,
                "does not belong to the certificate in " + own_.certificate);
  const Certificate locked = authority_.issue("locked", {.commonName = "locked", .passphrase = "secret"});
  expectRefused(filesOf(locked, authority_.file()), Of::Key, locked.key, "encrypted with a passphrase");
}

TEST_F(TlsFiles, AnExpiredCertificateIsUsedWithAWarning) {
  const Certificate old = authority_.issue("old", {.commonName = "old", .beginsIn = -7200, .endsIn = -3600});
  const auto context = Context::forServer(filesOf(old), ClientCertificates::None);
  EXPECT_THAT(context->warning(), HasSubstr(old.certificate + ": the certificate has expired on 20"));
  EXPECT_EQ(Context::forServer(filesOf(own_), ClientCertificates::None)->warning(), "");
}

}  // namespace
}  // namespace clusterkit::tls::test
