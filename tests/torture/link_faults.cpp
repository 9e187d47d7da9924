#include "torture/link_faults.hpp"

#include <stdexcept>
#include <utility>

namespace clusterkit::test {
namespace {

void runInRouter(const std::string& command) {
  const Finished finished = runToEnd({"/bin/sh", "-c", "PATH=$PATH:/usr/sbin:/sbin; " + command});
  if (finished.exitCode != 0)
    throw std::runtime_error("link faults need nftables and iproute2: " + command + ": " + finished.output);
}

void addForwardRule(const std::string& rule) { runInRouter("nft 'add rule ip faults forward " + rule + "'"); }

std::string randomDrop(std::uint64_t percent) {
  return "numgen random mod 100 < " + std::to_string(percent) + " drop";
}

}  // namespace

LinkFaults::LinkFaults(const OwnNetwork& network) : network_(network) {
  runInRouter(
      "nft 'add table ip faults; add chain ip faults forward { type filter hook forward priority 0; }'");
}

void LinkFaults::addRules(std::size_t host, const std::string& action) {
  for (const char* end : {"ip saddr ", "ip daddr "})
    addForwardRule(end + network_.host(host).address + " " + action);
}

void LinkFaults::lose(std::size_t host, std::uint64_t percent) { addRules(host, randomDrop(percent)); }
void LinkFaults::loseEverywhere(std::uint64_t percent) { addForwardRule(randomDrop(percent)); }
void LinkFaults::loseLargePackets(std::size_t host) { addRules(host, "meta length > 1400 drop"); }

// HTB shapes the packets whose priority names one of its classes, and sends all others at once.
void LinkFaults::throttle(std::size_t host, std::uint64_t kilobitsPerSecond) {
  throttled_ = true;
  for (std::size_t each = 1; each <= network_.size(); ++each) {
    const std::string device = " dev " + OwnNetwork::routerInterface(each);
    runInRouter("tc qdisc add" + device + " root handle 1: htb && tc class add" + device +
                " parent 1: classid 1:1 htb quantum 1514 rate " + std::to_string(kilobitsPerSecond) + "kbit");
  }
  addRules(host, "meta priority set 1:1");
}

void LinkFaults::repair() {
  runInRouter("nft flush chain ip faults forward");
  if (!std::exchange(throttled_, false)) return;
  for (std::size_t each = 1; each <= network_.size(); ++each)
    runInRouter("tc qdisc del dev " + OwnNetwork::routerInterface(each) + " root");
}

}  // namespace clusterkit::test
