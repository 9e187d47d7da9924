// Transports under test. Each knows what was sent to it, and fails the rule when something else arrives.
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

// A message without its bytes.
struct Parcel {
  std::uint64_t from, to;
  std::uint32_t lane;
  std::size_t size, hash;

  static Parcel of(std::uint64_t from, std::uint64_t to, std::uint32_t lane, std::string_view bytes);
  friend auto operator<=>(const Parcel&, const Parcel&) = default;
};

// What the stations of one rule have sent.
struct Ledger {
  struct Record {
    std::uint64_t number = 0;  // rises with each new message
    int sent = 0, arrived = 0;
  };
  std::map<Parcel, Record> records;
  bool reconnects = false;  // then a message may come twice
};

class TransportNode {
 public:
  struct Plan {
    int node = 1;
    std::uint64_t member = 0;  // 0: the number of the node
    std::filesystem::path folder = {};
    const ck_component* component = nullptr;
    std::vector<Setting> settings = {};
    bool mayRefuse = false;  // to be created, or to start
  };

  TransportNode(Trial& trial, Ledger& ledger, const Plan& plan);  // started, unless it may refuse
  ~TransportNode();

  bool started() const { return started_; }
  const std::string& refusal() const { return refusal_; }
  const std::string& endpoint() const { return endpoint_; }
  Instance& instance() { return instance_; }
  const ck_transport_1& table() const { return *table_; }
  std::uint64_t member() const { return member_; }
  const std::string& key() const { return key_; }
  ck_peer asPeer(std::uint32_t flags = 0) const;

  void setPeers(const std::vector<ck_peer>& peers);
  // One message of these parts. CK_OK: it was accepted.
  ck_status send(std::uint64_t to, std::uint32_t lane, const std::vector<std::string_view>& parts,
                 std::uint64_t expiresAt = 0);
  // Messages may be lost, so this sends again until the message has arrived.
  void deliver(const TransportNode& to, std::uint32_t lane, const std::vector<std::string_view>& parts);
  void reach(const TransportNode& to);  // on every lane
  void stop();

  bool got(std::uint64_t from, std::uint32_t lane, std::string_view bytes) const;
  const std::vector<Parcel>& arrivals() const { return arrivals_; }
  bool seesUp(std::uint64_t member) const { return up_.contains(member) && up_.at(member); }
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

// Two stations that are each other's only peer, and have reached each other.
struct Pair {
  explicit Pair(Trial& trial, const ck_component* component = nullptr, int firstNode = 1,
                std::uint32_t flags = 0);

  Ledger ledger;
  TransportNode a, b;
};

}  // namespace clusterkit::kit
