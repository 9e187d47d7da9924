// What an HTTP check says, and what it makes of the answer. Pure.
#pragma once

#include <string>

#include "http/common/response_parser.hpp"
#include "net/url.hpp"
#include "services/checks/check_result.hpp"

namespace clusterkit {

std::string checkRequest(const CheckSpec& check, const Url& url);

// The response is whole, or has as much of a body as a check keeps, whatever follows.
bool canBeJudged(const http::ResponseParser& response);
// The location of a redirect; null for other responses.
const std::string* redirectIn(const http::ResponseHead& head);
CheckResult judgeAnswer(const http::ResponseParser& response);

}  // namespace clusterkit
