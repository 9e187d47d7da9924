// `clusterkit new certificates`: what it writes is what TLS takes, and nothing that is there is lost.
#include <gmock/gmock.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <sstream>

#include "cli/invocation.hpp"
#include "support/temp_dir.hpp"
#include "support/test_authority.hpp"

namespace clusterkit::cli {
namespace {

using testing::HasSubstr;

template <auto free>
struct Freed {
  void operator()(auto* object) const { free(object); }
};
using Certificate = std::unique_ptr<X509, Freed<X509_free>>;

class NewCertificates : public testing::Test {
 protected:
  std::string make(std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), {"new", "certificates", directory().string()});
    std::istringstream in;
    std::ostringstream out;
    http::HttpClient nobody("127.0.0.1:1");
    const Invocation call = invocationOf(arguments);
    Printer printer(out);
    call.command.run({nobody, Output::Table, in, printer}, call.arguments);
    return out.str();
  }
  std::string refusalOf(const std::vector<std::string>& arguments) {
    try {
      return make(arguments);
    } catch (const std::runtime_error& error) {
      return error.what();
    }
  }

  std::filesystem::path directory() const { return parent_.path() / "certs"; }
  std::string text(const std::string& file) const { return test::readFile(directory() / file); }
  Certificate read(const std::string& file) const {
    const std::string pem = text(file);
    const std::unique_ptr<BIO, Freed<BIO_free_all>> in(BIO_new_mem_buf(pem.data(), -1));
    return Certificate(PEM_read_bio_X509(in.get(), nullptr, nullptr, nullptr));
  }
  // Verifies as the strictest client does. Returns "ok", or the reason for a refusal.
  std::string verified(const std::string& file, int purpose) const {
    const Certificate authority = read("authority.pem"), leaf = read(file);
    const std::unique_ptr<X509_STORE, Freed<X509_STORE_free>> trusted(X509_STORE_new());
    const std::unique_ptr<X509_STORE_CTX, Freed<X509_STORE_CTX_free>> check(X509_STORE_CTX_new());
    X509_STORE_add_cert(trusted.get(), authority.get());
    X509_STORE_CTX_init(check.get(), trusted.get(), leaf.get(), nullptr);
    X509_STORE_CTX_set_flags(check.get(), X509_V_FLAG_X509_STRICT);
    X509_STORE_CTX_set_purpose(check.get(), purpose);
    X509_verify_cert(check.get());
    return X509_verify_cert_error_string(X509_STORE_CTX_get_error(check.get()));
  }
  bool isFor(const std::string& file, const std::string& host) const {
    const Certificate leaf = read(file);
    return X509_check_host(leaf.get(), host.data(), host.size(), 0, nullptr) == 1 ||
           X509_check_ip_asc(leaf.get(), host.c_str(), 0) == 1;
  }

  test::TempDir parent_;
};

TEST_F(NewCertificates, AreForTheHostsOfEachServer) {
  const std::string printed = make({"node1.example", "node-2=10.0.0.2,fd00::2,*.node2.example"});
  EXPECT_THAT(printed,
              HasSubstr("; node-2\n[http]\ntls_certificate = " + (directory() / "node-2.pem").string() +
                        "\ntls_key = " + (directory() / "node-2.key").string() +
                        "\ntls_authorities = " + (directory() / "authority.pem").string() + "\n"));
  for (const char* host : {"node1.example", "localhost", "127.0.0.1", "::1"})
    EXPECT_TRUE(isFor("node1.example.pem", host)) << host;
  for (const char* host : {"10.0.0.2", "fd00::2", "a.node2.example"})
    EXPECT_TRUE(isFor("node-2.pem", host)) << host;
  EXPECT_FALSE(isFor("node-2.pem", "node1.example"));
  for (const int purpose : {X509_PURPOSE_SSL_SERVER, X509_PURPOSE_SSL_CLIENT})
    EXPECT_EQ(verified("node-2.pem", purpose), "ok");
}

TEST_F(NewCertificates, OfAClientIsNoneForAServer) {
  EXPECT_THAT(make({"--client", "ann"}), HasSubstr("export CLUSTERKIT_CERTIFICATE=" + directory().string()));
  EXPECT_EQ(verified("ann.pem", X509_PURPOSE_SSL_CLIENT), "ok");
  EXPECT_THAT(verified("ann.pem", X509_PURPOSE_SSL_SERVER), HasSubstr("purpose"));
}

TEST_F(NewCertificates, OfANodeThatIsAddedComeFromTheSameAuthority) {
  make({"node-1"});
  const std::string authority = text("authority.pem"), key = text("node-1.key");
  EXPECT_THAT(refusalOf({"node-2", "node-1"}), HasSubstr("node-1.pem exists already"));
  EXPECT_FALSE(std::filesystem::exists(directory() / "node-2.pem"));
  make({"node-2"});
  EXPECT_EQ(verified("node-2.pem", X509_PURPOSE_SSL_SERVER), "ok");
  EXPECT_EQ(text("authority.pem") + text("node-1.key"), authority + key);
}

TEST_F(NewCertificates, LetOnlyTheirOwnerReadTheKeys) {
  make({"node-1"});
  for (const char* file : {"authority.key", "node-1.key"})
    EXPECT_EQ(std::filesystem::status(directory() / file).permissions(), std::filesystem::perms(0600))
        << file;
}

TEST_F(NewCertificates, AreRefusedWithoutTheKeyOfTheirAuthority) {
  make({"node-1"});
  std::filesystem::remove(directory() / "authority.key");
  EXPECT_THAT(refusalOf({"node-2"}), HasSubstr("authority.key cannot be read"));
  std::filesystem::copy(directory() / "node-1.key", directory() / "authority.key");
  EXPECT_THAT(refusalOf({"node-2"}), HasSubstr("do not match"));
}

TEST_F(NewCertificates, AreRefusedIfTheirAuthorityHasExpired) {
  const test::TestAuthority issuer;
  const test::Certificate expired = issuer.issue("old", {.commonName = "old", .endsIn = -60});
  std::filesystem::create_directory(directory());
  std::filesystem::copy(expired.certificate, directory() / "authority.pem");
  std::filesystem::copy(expired.key, directory() / "authority.key");
  EXPECT_THAT(refusalOf({"node-1"}), HasSubstr("the CA certificate has expired"));
}

TEST_F(NewCertificates, RefuseOtherNamesAndWriteNothing) {
  for (const std::string name : {"", "a/b", "../a", ".a", "-a", "a b", "ä", "authority", "=a"})
    EXPECT_THAT(refusalOf({"node-1", name}), HasSubstr("new certificates: ")) << name;
  for (const std::string host : {"", "a b", "node1:8080", "a,,b"})
    EXPECT_THAT(refusalOf({"node-1=" + host}), HasSubstr("not a host name or an IP address")) << host;
  EXPECT_THAT(refusalOf({"a", "--client", "a"}), HasSubstr("'a' is given twice"));
  EXPECT_FALSE(std::filesystem::exists(directory()));
}

}  // namespace
}  // namespace clusterkit::cli
