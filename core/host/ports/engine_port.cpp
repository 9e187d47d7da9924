#include "host/ports/engine_port.hpp"

#include <chrono>
#include <utility>
#include <vector>

namespace clusterkit {
namespace {

constexpr Duration kEngineStatusLives = std::chrono::milliseconds(50);
constexpr std::size_t kMaxHolders = 4096;
constexpr std::size_t kUsualHolders = 128;

}  // namespace

std::unique_ptr<EnginePort> EnginePort::of(PluginInstance& instance, const HostParts& parts) {
  const void* table = instance.tableIfOffered(CK_CONSENSUS_ENGINE, sizeof(ck_consensus_engine_1));
  if (table == nullptr) return nullptr;
  return std::make_unique<EnginePort>(instance, parts, *static_cast<const ck_consensus_engine_1*>(table));
}

EnginePort::EnginePort(PluginInstance& instance, const HostParts& parts, const ck_consensus_engine_1& table)
    : instance_(instance), parts_(parts), table_(table), meter_(instance.host(), parts, "engine_status") {
  const SharedEngineStatus first = ask();
  if (!first)
    throw PluginError(instance.name(), "status", Status::Internal, "it tells nothing of its engine");
  // The plugin has not contacted its engine yet, so a problem that it reports means nothing.
  EngineStatus facts = *first;
  facts.problem = EngineProblem::None;
  facts.warning = false;
  facts.text.clear();
  status_ = std::make_shared<const EngineStatus>(std::move(facts));
}

SharedEngineStatus EnginePort::ask() {
  std::vector<std::uint64_t> holders(kUsualHolders);
  for (;;) {
    ck_engine_status raw{};
    raw.size = sizeof raw;
    raw.holders_out = holders.data();
    raw.holders_capacity = holders.size();
    {
      const PluginCall call(meter_);
      if (table_.status(instance_.self(), &raw) != CK_OK) return nullptr;
    }
    raw.holders_out = holders.data();  // the plugin may have overwritten the whole struct
    raw.holders_capacity = holders.size();
    if (raw.holders_count <= holders.size() || holders.size() == kMaxHolders)
      return std::make_shared<const EngineStatus>(engineStatusOf(raw, instance_.name().id));
    holders.resize(kMaxHolders);
  }
}

const SharedEngineStatus& EnginePort::present() {
  const MonotonicTime now = parts_.loop.now();
  if (now < freshUntil_) return status_;
  freshUntil_ = now + kEngineStatusLives;
  SharedEngineStatus next = ask();
  if (!next) {
    EngineStatus silent = *status_;
    silent.holders.reset();
    silent.problem = EngineProblem::Other;
    silent.warning = false;
    silent.text = "the consensus tells nothing of " + silent.name + ": see the log, and restart this node";
    next = std::make_shared<const EngineStatus>(std::move(silent));
  }
  if (awaitsLog_ && next->problem == EngineProblem::Superseded) {
    EngineStatus waiting = *next;
    waiting.problem = EngineProblem::Other;
    waiting.text = "the node that sealed the old log has not begun the new one in " + waiting.name +
                   ": start that node, or run 'clusterkit recover' if it is lost; if another node was "
                   "recovered, move this node's data directory aside";
    next = std::make_shared<const EngineStatus>(std::move(waiting));
  }
  logChange(*next);
  status_ = std::move(next);
  return status_;
}

void EnginePort::logChange(const EngineStatus& next) const {
  if (next.problem == status_->problem) return;
  if (next.problem == EngineProblem::None)
    parts_.log.info("engine_problem_ended", {{"engine", next.name}, {"problem", wordOf(status_->problem)}});
  else
    parts_.log.warn("engine_problem",
                    {{"engine", next.name}, {"problem", wordOf(next.problem)}, {"what", next.text}});
}

}  // namespace clusterkit
