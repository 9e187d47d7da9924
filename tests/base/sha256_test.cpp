#include "base/sha256.hpp"

#include <gtest/gtest.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <sys/mman.h>

#include <cstdlib>
#include <fstream>
#include <vector>

#include "base/text.hpp"

namespace clusterkit {
namespace {

// The expected values are from Python's hashlib and hmac.
void expectKnownDigests() {
  struct Case {
    std::size_t keyBytes, textBytes;
    std::string digest, signature;
  };
  const std::vector<Case> cases{
      {0, 0, "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
       "b613679a0814d9ec772f95d778c35fc5ff1697c493715653c6c712144292c5ad"},
      {20, 55, "670b589cddec0b74d6c9db789d6497705a475efa5fd96b1db49684e23f14a714",
       "c5846881022608a199285f773a382d92be9ae2ff022f2ede86f51a934c7f26cc"},
      {64, 511, "eccb842c1fbc7d696a0cb929e80908362211ad27c7b42faeccae238435b2cb1b",
       "93b2b866da56e01ee92ba0224f3531b1f53097e7ef0e668c67f10e344d0367bf"},
      {65, 512, "1ebc91c71c8d985e8b285102071c1ee464d5ccd889efe0a020e9badb1e76faea",
       "0744caa7533853482695e6485d0517bf7d6f709b1e669402e0f98354379d256b"},
      {131, 3, "fb94cb2ca111e62c82af52ecec6c781ffb3f38baf3af415f32a6bef14759234d",
       "c872213713fe04d649a9092bab70ceabffa96f3700b0e916650882c1b780fea8"},
      {32, 100000, "99d8189cf5ad04ef286148d3cc54eeb64cec897e50bb28a7b3b416a1c7e98084",
       "94ca8e7b44394998530aa07099fae15e6814760ebe0241ad52f02ae50942a2d8"},
  };
  for (const Case& known : cases) {
    const std::string key(known.keyBytes, '\xaa'), text(known.textBytes, '\xdd');
    EXPECT_EQ(hexOfBytes(sha256(text)), known.digest) << known.textBytes;
    EXPECT_EQ(hexOfBytes(hmac(key, text)), known.signature) << known.textBytes;
  }
}

void configureNoProvider() {
  const std::string path = "/proc/self/fd/" + std::to_string(::memfd_create("openssl.cnf", 0));
  ASSERT_TRUE(std::ofstream(path) << "openssl_conf=a\n[a]\nproviders=b\n[b]\nnull=c\n[c]\nactivate=1\n");
  ::setenv("OPENSSL_CONF", path.c_str(), 1);
}

TEST(Sha256, GivesTheStandardDigestsForShortAndLongInput) { expectKnownDigests(); }

// OpenSSL reads its configuration once, so this needs a new process.
TEST(Sha256, NeitherNeedsNorActivatesAProviderOfOpenSsl) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  EXPECT_EXIT(
      {
        configureNoProvider();
        expectKnownDigests();
        EXPECT_EQ(EVP_MD_fetch(nullptr, "SHA256", nullptr), nullptr);
        std::_Exit(HasFailure() ? 1 : 0);
      },
      testing::ExitedWithCode(0), "");
}

TEST(Sha256, WorksAfterTheExitHandlerOfOpenSsl) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  EXPECT_EXIT(
      {
        OPENSSL_init_crypto(OPENSSL_INIT_LOAD_CONFIG, nullptr);
        expectKnownDigests();
        OPENSSL_cleanup();
        expectKnownDigests();
        std::_Exit(HasFailure() ? 1 : 0);
      },
      testing::ExitedWithCode(0), "");
}

}  // namespace
}  // namespace clusterkit
