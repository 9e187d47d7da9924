#include "net/source_address.hpp"

#include <gtest/gtest.h>

namespace clusterkit::net {
namespace {

TEST(SourceAddress, IsWhatTheKernelSelects) { EXPECT_EQ(sourceAddressToward("127.0.0.2"), "127.0.0.1"); }

TEST(SourceAddress, IsUnknownForAnythingButAnIpAddress) {
  for (const char* target : {"", "localhost", "127.0.0.1:80"})
    EXPECT_EQ(sourceAddressToward(target), std::nullopt) << target;
}

}  // namespace
}  // namespace clusterkit::net
