// Errors as Consul's clients understand them: a status and one line of plain text. Pure.
#pragma once

#include <string>

#include "http/common/message.hpp"

namespace clusterkit::consul {

// What passes by itself is a 500: at a 503 some clients give up, and at a 429 others fail.
http::Response errorResponse(const http::Error& error);

// Another one than our own, `here`, cannot be reached. Empty: any.
void requireDatacenter(const std::string& asked, const std::string& here);

// 400 for a path that ends where the name of a service, a node or the like belongs.
[[noreturn]] void refuseWithoutName(const std::string& path);

// 500 with exactly this text, which clients compare.
[[noreturn]] void fail(std::string text);

}  // namespace clusterkit::consul
