// Transports with certificates, whose loops the test's thread runs.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>

#include "contract/transport/network.hpp"
#include "support/process.hpp"

namespace clusterkit::tls_transport {

using namespace std::chrono_literals;
using contract::Node;
using contract::Options;
using contract::PeerOf;
using testing::HasSubstr;
using testing::IsEmpty;

class TlsNetwork : public testing::Test {
 protected:
  static Options with(const test::Certificate& files, Options more = {}) {
    more["certificate"] = files.certificate;
    more["key"] = files.key;
    return more;
  }
  static std::string local(std::uint16_t port) { return "127.0.0.1:" + std::to_string(port); }
  static std::ptrdiff_t timesLogged(const Node& node, const std::string& event) {
    const std::vector<std::string> events = node.host()->logged();
    return std::count(events.begin(), events.end(), event);
  }
  static std::ptrdiff_t openDescriptors() {
    return std::distance(std::filesystem::directory_iterator("/proc/self/fd"), {});
  }

  bool until(const std::function<bool()>& condition) { return net.until(condition, 60s); }
  // Waits for `condition` while it advances the node's clock, so that the node checks its files and
  // connections often.
  bool soon(const Node& node, const std::function<bool()>& condition) {
    for (int second = 0; second < 3000 && !condition(); ++second) {
      node.host()->skip(1s);
      net.runFor(10ms);
    }
    return condition();
  }
  // Returns whether a message gets through. It is sent repeatedly, because a link may be down for a moment.
  bool passes(Node& from, const Node& to) {
    const std::size_t before = to.received().size();
    for (int attempt = 0; attempt < 120; ++attempt) {
      from.send(to.member(), "are you there");
      if (net.until([&] { return to.received().size() > before; }, 500ms)) return true;
    }
    return false;
  }
  // Returns the reason that `node` reports for a peer that it cannot reach.
  std::string refusalAt(const Node& node) {
    const auto isRefused = [&] { return !node.news().empty() && node.news().back().status == CK_DENIED; };
    return until(isRefused) ? node.news().back().why : "(nothing)";
  }

  contract::Network net{"tls"};
};

}  // namespace clusterkit::tls_transport
