#include "node/node_base.hpp"

#include <utility>

#include "base/exit_code.hpp"
#include "base/node_failure.hpp"

namespace clusterkit {
namespace {

std::string_view adviceFor(int exitCode) {
  if (exitCode == kExitStore)
    return "the node is stopping; every acknowledged write is on its disk; check the disk, then restart the "
           "node";
  return "the node is stopping";
}

}  // namespace

NodeBase::NodeBase(Log& nodeLog, Ended ended)
    : log(nodeLog),
      loop({.slowTask = std::chrono::milliseconds(100),
            .onSlowTask =
                [this](Duration took) {
                  log.warn("slow_turn", {{"took_ms", took}});
                }}),
      coordinator(
          loop, log, [this](const std::string& reason) { fail(kExitInvariant, reason); }, &applier),
      ended_(std::move(ended)) {}

void NodeBase::started() {
  if (!std::exchange(startResponded_, true)) start_.set_value();
}

void NodeBase::fail(int exitCode, const std::string& reason) {
  if (std::exchange(failed_, true)) return;
  if (!std::exchange(startResponded_, true)) {
    start_.set_exception(std::make_exception_ptr(NodeFailure(exitCode, reason)));
  } else {
    log.error("node_failed", {{"reason", reason}, {"then", adviceFor(exitCode)}, {"exit_code", exitCode}});
    ended_(exitCode, reason);
  }
}

void NodeBase::end(const std::string& reason) {
  if (!std::exchange(failed_, true)) ended_(0, reason);
}

}  // namespace clusterkit
