#include "services/checks/http_probe.hpp"

#include <algorithm>

#include "base/text.hpp"

namespace clusterkit {
namespace {

constexpr int kTooManyRequests = 429;

}  // namespace

std::string checkRequest(const CheckSpec& check, const Url& url) {
  std::vector<http::Header> headers;
  const auto given = [&check](std::string_view name) {
    return std::any_of(check.headers.begin(), check.headers.end(),
                       [name](const auto& header) { return equalsIgnoreCase(header.first, name); });
  };
  if (!given("Host")) headers.push_back({"Host", url.authority()});
  if (!given("User-Agent")) headers.push_back({"User-Agent", "ClusterKit-Check"});
  if (!given("Accept")) headers.push_back({"Accept", "text/plain, */*"});
  for (const auto& [name, value] : check.headers)
    if (!equalsIgnoreCase(name, "Connection") && !equalsIgnoreCase(name, "Content-Length"))
      headers.push_back({name, value});
  if (!check.body.empty()) headers.push_back({"Content-Length", std::to_string(check.body.size())});
  headers.push_back({"Connection", "close"});
  return http::requestBytes(check.method.empty() ? "GET" : check.method, url.target, headers, check.body);
}

bool canBeJudged(const http::ResponseParser& response) {
  return response.progress() == http::ResponseParser::Progress::Whole ||
         response.body().size() >= kMaxCheckOutput;
}

const std::string* redirectIn(const http::ResponseHead& head) {
  const int status = head.status;
  const bool redirects = status == 301 || status == 302 || status == 303 || status == 307 || status == 308;
  const std::string* location = head.headers.find("Location");
  return redirects && location != nullptr && !location->empty() ? location : nullptr;
}

CheckResult judgeAnswer(const http::ResponseParser& response) {
  const int status = response.head().status;
  const CheckStatus meaning = status / 100 == 2            ? CheckStatus::Passing
                              : status == kTooManyRequests ? CheckStatus::Warning
                                                           : CheckStatus::Critical;
  std::string output = "HTTP " + std::to_string(status);
  if (!response.head().reason.empty()) output += " " + response.head().reason;
  if (!response.body().empty()) output += ": " + response.body().substr(0, kMaxCheckOutput);
  return {meaning, checkOutput(output)};
}

}  // namespace clusterkit
