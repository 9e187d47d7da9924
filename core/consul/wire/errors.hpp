// Errors in Consul's format: a status and one line of plain text. The functions are pure.
#pragma once

#include <string>

#include "http/common/message.hpp"

namespace clusterkit::consul {

// This is the Error::name for a token that is not valid, as opposed to one that lacks a permission.
inline constexpr const char* kInvalidTokenError = "invalid_token";

// Converts an error. A transient one becomes 500, because some clients give up at 503 and others fail at 429.
http::Response errorResponse(const http::Error& error);

// Throws RequestError unless `asked` is empty or the local datacenter `here`. No other one can be reached.
void requireDatacenter(const std::string& asked, const std::string& here);

// Throws RequestError 400 for a path that lacks the name of a service, a node or the like at its end.
[[noreturn]] void refuseWithoutName(const std::string& path);

// Throws RequestError 500 with exactly this text, which clients compare.
[[noreturn]] void fail(std::string text);

}  // namespace clusterkit::consul
