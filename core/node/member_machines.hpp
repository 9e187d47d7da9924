// Knows the addresses of the members' machines, which have full access to a protected cluster.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "api/common/access_gate.hpp"
#include "base/published.hpp"
#include "cluster/replication/coordinator.hpp"
#include "net/address.hpp"
#include "runtime/loop_mailbox.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

// MemberMachines follows the hosts that the members advertise, or the seeds until the node has a state. It
// looks names up when a member joins, restarts or goes down, and then at growing intervals of up to a minute,
// because a name server may be slow to learn a new address. It also trusts the source addresses that the
// members have recorded. It does nothing once the cluster is open or closed.
//
// Use it on the node loop, except for machineOf().
class MemberMachines final : public ClusterObserver {
 public:
  // This runs on a worker and may block. It returns no address if the lookup fails, or once `isStopped` is
  // set.
  using LookUp =
      std::function<std::vector<std::string>(const std::string& host, const std::atomic<bool>& isStopped)>;
  static std::vector<std::string> lookUpBySystem(const std::string& host, const std::atomic<bool>& isStopped);

  // `loop` and `workers` must outlive the object.
  MemberMachines(EventLoop& loop, Workers& workers, const std::vector<Address>& seeds,
                 LookUp lookUp = lookUpBySystem);
  ~MemberMachines() override { stop(); }
  MemberMachines(const MemberMachines&) = delete;
  MemberMachines& operator=(const MemberMachines&) = delete;

  // Ends the lookups at once, so that the workers can finish. Any thread may call it.
  void stop() { *isStopped_ = true; }
  // Classifies the numeric address of a client. Any thread may call it.
  http::Machine machineOf(std::string_view address) const;

  // Returns the numeric addresses of the hosts that a member advertises, or nothing until they are looked up.
  std::optional<std::vector<std::string>> addressesOf(const NodeSpec& node) const;
  // Returns the numeric addresses of up to `maxHosts` advertised hosts, evenly spread over all of them.
  std::vector<std::string> sample(std::size_t maxHosts) const;
  // Calls `listener` whenever a member's record or addresses may have changed.
  void onChange(Task listener) { listener_ = std::move(listener); }

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role, Term, MemberId) override {}
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  struct Host {
    std::set<std::uint64_t> boots;  // These identify the runs of the live members on this host.
    std::vector<std::string> addresses = {};
    bool isCurrent = false;  // The addresses were looked up since `boots` last changed.
  };
  using Hosts = std::map<std::string, Host>;
  struct Addresses {
    std::set<std::string, std::less<>> all;
    bool isComplete = true;  // The host of every live member is current.
  };

  void follow(Hosts hosts);
  void lookUpNames();
  void takeResult(const std::string& name, const Host& asked, std::vector<std::string> addresses);
  void endRound();
  void publish();

  Workers& workers_;
  const LookUp lookUp_;
  Hosts hosts_;
  PersistentMap<SourceAddresses> sources_;
  std::optional<std::uint64_t> membersHash_;
  Task listener_ = [] {};
  Duration pause_{};
  bool isLookingUp_ = false;
  Published<Addresses> addresses_{std::make_unique<const Addresses>()};
  const std::shared_ptr<std::atomic<bool>> isStopped_ = std::make_shared<std::atomic<bool>>(false);
  LoopMailbox mailbox_;
  LoopTimer nextRound_;
};

}  // namespace clusterkit
