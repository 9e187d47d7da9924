// Transports under test.
#pragma once

#include <clusterkit/transport.h>

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "cli/kit/harness/instance.hpp"

namespace clusterkit::kit {

// Identifies a message by its addresses, lane, size and hash, without keeping its bytes.
struct Parcel {
  std::uint64_t from, to;
  std::uint32_t lane;
  std::size_t size, hash;

  static Parcel of(std::uint64_t from, std::uint64_t to, std::uint32_t lane, std::string_view bytes);
  friend auto operator<=>(const Parcel&, const Parcel&) = default;
};

// Records the messages that all nodes of one rule have sent.
struct Ledger {
  struct Record {
    std::uint64_t number = 0;  // The position in the order of first sends, from 1.
    int sent = 0, arrived = 0;
  };
  std::map<Parcel, Record> records;
  bool reconnects = false;  // After a reconnect, a message may arrive twice or out of order.
};

// TransportNode is one instance of the transport. It fails the rule if a message arrives that is not in the
// ledger, or arrives more often than it was sent. Use it on the loop's thread. The Trial and the Ledger must
// outlive it.
class TransportNode {
 public:
  // The fields other than `member` are as in Instance::Plan.
  struct Plan {
    int node = 1;
    std::uint64_t member = 0;  // 0 means the node's number.
    std::filesystem::path directory = {};
    const ck_component* component = nullptr;
    std::vector<Setting> settings = {};
    bool mayRefuse = false;  // If it is true, a failed `create` or `start` does not end the rule.
  };

  // Creates and starts the transport. With `mayRefuse`, check started() and refusal() afterwards.
  TransportNode(Trial& trial, Ledger& ledger, const Plan& plan);
  ~TransportNode();

  bool started() const { return started_; }
  const std::string& refusal() const { return refusal_; }
  const std::string& endpoint() const { return endpoint_; }
  Instance& instance() { return instance_; }
  const ck_transport_1& table() const { return *table_; }
  std::uint64_t member() const { return member_; }
  const std::string& key() const { return key_; }
  // Describes this node for setPeers() of another one. The result points into this object.
  ck_peer asPeer(std::uint32_t flags = 0) const;

  void setPeers(const std::vector<ck_peer>& peers);
  // Sends one message made of these parts. Returns the transport's status; CK_OK means that it was accepted.
  ck_status send(std::uint64_t to, std::uint32_t lane, const std::vector<std::string_view>& parts,
                 std::uint64_t expiresAt = 0);
  // Sends the message repeatedly until it has arrived, because messages may be lost. Fails the rule after the
  // loop's timeout.
  void deliver(const TransportNode& to, std::uint32_t lane, const std::vector<std::string_view>& parts);
  void reach(const TransportNode& to);  // Delivers a new message on every lane.
  void stop();

  // Returns whether this message has arrived here.
  bool got(std::uint64_t from, std::uint32_t lane, std::string_view bytes) const;
  const std::vector<Parcel>& arrivals() const { return arrivals_; }
  // Returns whether the last `peer` upcall for the member said that it is up.
  bool seesUp(std::uint64_t member) const { return up_.contains(member) && up_.at(member); }
  // Returns how many `writable` upcalls have come for the member and lane.
  int writables(std::uint64_t member, std::uint32_t lane) { return writables_[{member, lane}]; }

 private:
  static void recvUpcall(void* cx, std::uint64_t from, std::uint32_t lane, ck_buf* message) noexcept;
  static void peerUpcall(void* cx, std::uint64_t member, std::int32_t up, const ck_error* why) noexcept;
  static void writableUpcall(void* cx, std::uint64_t member, std::uint32_t lane) noexcept;
  static constexpr ck_transport_host_1 kUpcalls{sizeof(ck_transport_host_1), 0, recvUpcall, peerUpcall,
                                                writableUpcall};
  void start(bool mayRefuse);
  void arrive(const Parcel& parcel);
  bool got(const Parcel& parcel) const;

  Ledger& ledger_;
  const std::uint64_t member_;
  std::string endpoint_, key_, refusal_;
  bool started_ = false;
  std::vector<Parcel> arrivals_;
  std::map<std::uint64_t, bool> up_;
  std::map<std::tuple<std::uint64_t, std::uint32_t>, int> writables_;
  Instance instance_;
  const ck_transport_1* table_ = nullptr;
};

// Two nodes that are each other's only peer, and have exchanged messages on every lane. `flags` are the
// CK_PEER_ flags of both.
struct Pair {
  explicit Pair(Trial& trial, const ck_component* component = nullptr, int firstNode = 1,
                std::uint32_t flags = 0);

  Ledger ledger;
  TransportNode a, b;
};

}  // namespace clusterkit::kit
