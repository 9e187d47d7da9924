#include "load/clientv3.hpp"

#include <filesystem>
#include <sstream>

#include "support/process.hpp"

namespace clusterkit::bench {
namespace {

const char* nameOf(Work work) {
  switch (work) {
    case Work::put: return "put";
    case Work::linearizableRead: return "linearizable";
    case Work::localRead: return "local";
    case Work::list:
    case Work::watch: break;
  }
  return "";
}

// One process for each round, as its clients are one round's.
Measured drive(const std::vector<std::uint16_t>& ports, const Load& load) {
  std::string endpoints;
  for (const std::uint16_t port : ports)
    endpoints += (endpoints.empty() ? "127.0.0.1:" : ",127.0.0.1:") + std::to_string(port);
  const auto milliseconds = [](std::chrono::milliseconds time) {
    return std::to_string(time.count()) + "ms";
  };
  const test::Finished run =
      test::runToEnd({CLUSTERKIT_CLIENTV3, "--endpoints", endpoints, "--work", nameOf(load.work), "--clients",
                      std::to_string(load.clients), "--keys", std::to_string(load.keys), "--value-bytes",
                      std::to_string(load.valueBytes), "--warm-up", milliseconds(load.warmUp), "--measured",
                      milliseconds(load.measured)},
                     load.warmUp + load.measured + kStall);
  Measured measured{};
  std::istringstream line(run.output);
  if (run.exitCode != 0 ||
      !(line >> measured.perSecond >> measured.medianMs >> measured.p99Ms >> measured.worstMs))
    throw WireError("etcd's client ended with " + std::to_string(run.exitCode) + ": " + run.output);
  return measured;
}

}  // namespace

Driver clientv3() {
  if (!std::filesystem::exists(CLUSTERKIT_CLIENTV3))
    throw std::invalid_argument(
        "--etcd-client: 'clientv3' is not built: install golang-go and golang-etcd-server-dev "
        "(scripts/install-deps --bench), then configure and build again");
  return {"clientv3, etcd's own, up to 16 connections", drive};
}

}  // namespace clusterkit::bench
