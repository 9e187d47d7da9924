#include <gtest/gtest.h>

#include "tls/openssl.hpp"
#include "tls/two_ends.hpp"

namespace clusterkit::tls::test {
namespace {

void leaveAnErrorInOpenSsl() {
  const Owned<BIO> nothing(BIO_new_mem_buf("", 0));
  ASSERT_EQ(PEM_read_bio_X509_AUX(nothing.get(), nullptr, nullptr, nullptr), nullptr);
  ASSERT_NE(ERR_peek_error(), 0U);
}

TEST(TlsBesideAProgram, GoesOnWhenTheProgramHasLeftAnErrorInOpenSsl) {
  const TestAuthority authority;
  TwoEnds ends(Context::forServer(filesOf(authority.issue("server")), ClientCertificates::None),
               Context::forClient({.authorities = authority.file()}));
  leaveAnErrorInOpenSsl();
  ASSERT_TRUE(ends.shakeHands());
  std::string room(Stream::kRoom, '\0');
  leaveAnErrorInOpenSsl();
  EXPECT_EQ(ends.client.read(room.data(), room.size()).state, Stream::State::Blocked);
  leaveAnErrorInOpenSsl();
  EXPECT_EQ(write(ends.server, "hello").state, Stream::State::Ready);
  EXPECT_EQ(read(ends.client), "hello");
}

}  // namespace
}  // namespace clusterkit::tls::test
