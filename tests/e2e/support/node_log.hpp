// Assertions about the log of a running node. A separate thread of the node writes it, so a line can appear
// after the effect that it reports. A call blocks its thread until the log matches, or fails after a minute.
#pragma once

#include <gmock/gmock.h>

#include "e2e/support/test_cluster.hpp"
#include "support/eventually.hpp"

namespace clusterkit::test {

inline testing::AssertionResult logs(const TestNode& node, const testing::Matcher<std::string>& expected) {
  if (eventually([&] { return expected.Matches(node.log()); })) return testing::AssertionSuccess();
  return testing::AssertionFailure() << "the log of " << node.id() << " is:\n" << node.log();
}

}  // namespace clusterkit::test
