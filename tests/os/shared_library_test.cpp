#include "os/shared_library.hpp"

#include <gmock/gmock.h>

#include <stdexcept>

namespace clusterkit {
namespace {

using LoadedLibrary = SharedLibrary<std::domain_error>;

TEST(SharedLibrary, FindsAFunctionAndNamesOneThatIsMissing) {
  const LoadedLibrary library("libm.so.6", "needed");
  double (*function)(double) = nullptr;
  library.find("floor", function);
  EXPECT_EQ(function(2.5), 2.0);
  EXPECT_THAT([&] { library.find("flour", function); },
              testing::ThrowsMessage<std::domain_error>(testing::StrEq("libm.so.6 has no function flour")));
}

TEST(SharedLibrary, SaysWhoNeedsALibraryThatIsMissing) {
  EXPECT_THAT(
      [] { LoadedLibrary("libnone.so.0", "a story needs it"); },
      testing::ThrowsMessage<std::domain_error>(testing::StartsWith("a story needs it: libnone.so.0")));
}

}  // namespace
}  // namespace clusterkit
