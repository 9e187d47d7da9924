// A consensus other than Raft, for the stories in which a node must not get as far as to start it.
#include <clusterkit/consensus.hpp>

namespace {

class IdleConsensus : public clusterkit::Consensus {
 public:
  explicit IdleConsensus(const clusterkit::Setup&) {}

  void start(const ck_cluster_boot&) override {
    throw clusterkit::Error(CK_UNSUPPORTED, "it runs no cluster");
  }
  void propose(const ck_span*, std::uint64_t, ck_token) override {}
  void barrier(ck_token) override {}
  void changeMembers(const ck_member_change&, ck_token) override {}
  void stepDown(std::uint64_t, ck_token) override {}
  void applied(std::uint64_t) override {}
  void compact(const ck_snap_meta&) override {}
  void onMessage(std::uint64_t, std::uint32_t, clusterkit::Buffer) override {}
  void onPeer(std::uint64_t, bool) override {}
  void onDurable(std::uint64_t, const ck_error*) override {}
  void onStoreWritable() override {}
  void onTransportWritable(std::uint64_t, std::uint32_t) override {}
  ck_status status(ck_consensus_status&) override { return CK_UNAVAILABLE; }
  void stop(ck_token) override {}
};

}  // namespace

CK_CONSENSUS(IdleConsensus, "idle", "1.0.0", "runs no cluster", 0);
