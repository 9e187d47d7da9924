#include "security/greeting.hpp"

#include <gtest/gtest.h>

#include <string>

namespace clusterkit::zmq {
namespace {

std::string greetingOf(const std::string& mechanism) {
  std::string bytes(greetingStart);
  bytes.push_back('\x01');
  return bytes + mechanism + std::string(20 - mechanism.size(), '\0');
}

TEST(Greeting, ReturnsTheMechanismOnceItHasArrived) {
  for (const auto& [name, kind] : {std::pair("NULL", Greeting::plain), std::pair("CURVE", Greeting::curve)}) {
    const std::string whole = greetingOf(name);
    ASSERT_EQ(whole.size(), greetingSize);
    for (std::size_t size = 0; size < whole.size(); ++size)
      EXPECT_EQ(readGreeting(whole.substr(0, size)), Greeting::incomplete) << size;
    EXPECT_EQ(readGreeting(whole), kind);
  }
}

TEST(Greeting, WhatNoNodeSaysIsForeignAtTheFirstByteThatShowsIt) {
  EXPECT_EQ(readGreeting("G"), Greeting::foreign) << "of a browser";
  EXPECT_EQ(readGreeting(std::string("\xFF\0\0\0\0\0\0\0\x01\0", 10)), Greeting::foreign) << "ZMTP 1";
  EXPECT_EQ(readGreeting(std::string("\xFF\0\0\0\0\0\0\0\x01\x7F\x01", 11)), Greeting::foreign) << "ZMTP 2";
  for (const char* name : {"PLAIN", "NULLX", "CURV", ""})
    EXPECT_EQ(readGreeting(greetingOf(name)), Greeting::foreign) << name;
}

}  // namespace
}  // namespace clusterkit::zmq
