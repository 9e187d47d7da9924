// A check that was registered from another machine must not reach the loopback addresses of the node that
// runs it. CheckSpec::origin therefore has one of three values:
//
// * It is the ID of the node that took the registration, if the request came from that node's machine.
// * It is kRemoteOrigin if the request came from any other machine.
// * It is empty for a check that opens no connection, is configured, or was registered below feature level 8.
//
// The functions are pure. isRemoteOn() in service_moves.hpp decides whether a node's ID means another
// machine.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "services/spec/check_rules.hpp"

namespace clusterkit {

inline constexpr std::uint32_t kCheckOriginLevel = 8;
inline constexpr std::string_view kRemoteOrigin = "*";  // This is not a valid ID of a node.

inline bool isRemote(const CheckSpec& check) { return check.origin == kRemoteOrigin; }
bool opensConnection(const CheckSpec& check);
bool isSameExceptForOrigin(CheckSpec a, const CheckSpec& b);

// This explains a refusal at registration or at connection time, and names the remedy.
inline constexpr const char* kLoopbackRefusal =
    "a check that is registered from another machine may not connect to the node's loopback; use another "
    "address of the service, register it on the node's machine, or allow the address in [checks] targets";

// Returns true if the check is remote, and its target is a loopback address that the rules do not allow to
// it. Names other than localhost and redirects are judged only when the check connects.
bool namesForbiddenLoopback(const CheckSpec& check, const CheckRules& rules);

}  // namespace clusterkit
