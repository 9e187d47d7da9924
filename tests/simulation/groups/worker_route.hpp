// Handles a worker's request at any simulated node, as api/groups/workers_handler.cpp does. The node calls
// the leader through its gate, and waits until it has applied the result's index. It then responds from its
// own state, either immediately or when the worker's version changes.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "clients/cpp/client/worker_state.hpp"
#include "simulation/cluster.hpp"

namespace clusterkit::sim {

class WorkerRoute {
 public:
  struct Reply {
    enum class Kind : std::uint8_t { Grants, Ended, Refused, Unavailable };  // 200, 410, other 4xx, 5xx
    Kind kind = Kind::Unavailable;
    WorkerState::Response response = {};
  };
  using Respond = std::function<void(const Reply&)>;

  explicit WorkerRoute(Cluster& cluster) : cluster_(cluster) {}

  // Handles a renewal at the node `member`. A node that dies meanwhile does not call `respond`.
  void renew(MemberId member, ReportWorker report, LogIndex version, Duration wait, Respond respond);
  // Handles any other request. `decided` is called only with the outcome of a command that is in the log.
  void propose(MemberId member, CommandBody body, std::function<void(const Outcome&)> decided = {});
  void onState(MemberId member);

 private:
  struct Call {
    enum class Stage : std::uint8_t { Asking, Applying, Polling, Done };
    std::uint64_t boot = 0;  // of the node
    ReportWorker report;
    LogIndex version;
    Duration wait{};
    Respond respond;
    Stage stage = Stage::Asking;
    MonotonicTime came = {}, until = {};  // the end of its stage
    DutyResult result = {};
  };
  using SharedCall = std::shared_ptr<Call>;

  SimNode* serving(MemberId member);
  void ask(SimNode& node, const SharedCall& call);
  void enter(SimNode& node, const SharedCall& call, Call::Stage stage, MonotonicTime until);
  void look(SimNode& node, const SharedCall& call);
  void renewed(SimNode& node, const SharedCall& call);
  static void finish(Call& call, const Reply& reply);

  Cluster& cluster_;
  std::map<MemberId, std::vector<SharedCall>> waiting_;
};

}  // namespace clusterkit::sim
