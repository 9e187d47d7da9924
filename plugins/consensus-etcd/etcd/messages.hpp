// Encodes and parses the messages of etcd.proto. A function that parses a response returns nothing for
// malformed bytes. All functions are pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "log/engine.hpp"

namespace clusterkit::etcd::v3 {

inline constexpr const char* kTxn = "/etcdserverpb.KV/Txn";
inline constexpr const char* kCompact = "/etcdserverpb.KV/Compact";
inline constexpr const char* kWatch = "/etcdserverpb.Watch/Watch";
inline constexpr const char* kGrant = "/etcdserverpb.Lease/LeaseGrant";
inline constexpr const char* kKeepAlive = "/etcdserverpb.Lease/LeaseKeepAlive";
inline constexpr const char* kRevoke = "/etcdserverpb.Lease/LeaseRevoke";
inline constexpr const char* kAuthenticate = "/etcdserverpb.Auth/Authenticate";
inline constexpr const char* kMemberList = "/etcdserverpb.Cluster/MemberList";
inline constexpr const char* kStatus = "/etcdserverpb.Maintenance/Status";

std::string readRequest(const std::vector<KeyRange>& ranges);
std::string writeRequest(const Transaction& transaction);
std::string watchRequest(const KeyRange& range);
std::string loginRequest(std::string_view user, std::string_view password);
// Encodes a request whose only field is a number: the TTL of a grant, a lease id, or the revision to compact.
std::string numberRequest(std::int64_t number);

// The header that every response of etcd has. `term` is etcd's own Raft term.
struct Header {
  std::uint64_t cluster = 0, term = 0;
  std::int64_t revision = 0;
};
std::optional<Header> parseHeader(std::string_view response);

struct TxnResponse {
  bool succeeded = false;
  std::vector<std::vector<Record>> records;  // One list for each operation.
};
std::optional<TxnResponse> parseTxnResponse(std::string_view bytes);

struct LeaseResponse {
  LeaseId id = 0;
  std::int64_t ttl = 0;
};
std::optional<LeaseResponse> parseLeaseResponse(std::string_view bytes);

struct WatchResponse {
  bool created = false, canceled = false;
  std::string reason;
  std::vector<Change> changes;
};
std::optional<WatchResponse> parseWatchResponse(std::string_view bytes);

struct StatusResponse {
  std::int64_t size = 0, quota = 0;
  bool full = false;  // The alarm NOSPACE is raised.
};
std::optional<StatusResponse> parseStatusResponse(std::string_view bytes);

// Parses the response to a login. Also returns nothing if the token is not printable ASCII.
std::optional<std::string> parseToken(std::string_view bytes);
// Counts the members that are not learners in a response to MemberList.
std::optional<std::uint32_t> parseVoterCount(std::string_view memberList);

}  // namespace clusterkit::etcd::v3
