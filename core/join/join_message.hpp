// The bodies of POST /join, both ways: what the joiner of a node writes and reads, and what its seed reads
// and writes. Ids of 64 bits and keys are hex digits.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/json_body.hpp"
#include "facade/leader_calls.hpp"
#include "join/plugin_names.hpp"

namespace clusterkit::http {

std::string joinRequestBody(const facade::JoinRequest& request, const PluginNames& plugins = {});
// Throws RequestError for what is missing or malformed; says nothing about what the cluster thinks of it.
facade::JoinRequest parseJoinRequest(const JsonBody& body);
PluginNames pluginsInJoinRequest(const JsonBody& body);

// What the new node needs to take part: whom to expect messages from.
struct JoinMember {
  NodeId id;
  MemberId member;
  std::string httpAddress;
  std::string transportAddress;
  std::string transportKey;
};
struct JoinReply {
  facade::JoinAccepted accepted;
  std::vector<JoinMember> members;
  // See Membership::log and Membership::shifted.
  std::uint64_t log = 0;
  bool needsSnapshot = false;
};

std::string joinReplyBody(const JoinReply& reply);
JoinReply parseJoinReply(std::string_view text);  // throws JsonError or RequestError

}  // namespace clusterkit::http
