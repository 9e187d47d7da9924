// What an HTTP check says, and what it makes of the answer. Pure.
#pragma once

#include <string>

#include "services/checks/check_result.hpp"
#include "services/checks/http_answer.hpp"
#include "services/spec/check_url.hpp"

namespace clusterkit {

std::string checkRequest(const CheckSpec& check, const CheckUrl& url);
inline bool asksForHead(const CheckSpec& check) { return check.method == "HEAD"; }

// A redirect that a check follows: to the same server.
bool isRedirect(const HttpAnswer& answer);
CheckResult judgeAnswer(const HttpAnswer& answer);

}  // namespace clusterkit
