#include "services/checks/http_probe.hpp"

#include <algorithm>

#include "base/text.hpp"

namespace clusterkit {
namespace {

constexpr int kTooManyRequests = 429;

}  // namespace

std::string checkRequest(const CheckSpec& check, const CheckUrl& url) {
  std::string head = (check.method.empty() ? "GET" : check.method) + " " + url.target + " HTTP/1.1\r\n";
  const auto add = [&head](std::string_view name, std::string_view value) {
    head.append(name).append(": ").append(value).append("\r\n");
  };
  const auto given = [&check](std::string_view name) {
    return std::any_of(check.headers.begin(), check.headers.end(),
                       [name](const auto& header) { return equalsIgnoreCase(header.first, name); });
  };
  if (!given("Host")) add("Host", url.host());
  if (!given("User-Agent")) add("User-Agent", "ClusterKit-Check");
  if (!given("Accept")) add("Accept", "text/plain, */*");
  for (const auto& [name, value] : check.headers)
    if (!equalsIgnoreCase(name, "Connection") && !equalsIgnoreCase(name, "Content-Length")) add(name, value);
  if (!check.body.empty()) add("Content-Length", std::to_string(check.body.size()));
  add("Connection", "close");
  return head + "\r\n" + check.body;
}

bool isRedirect(const HttpAnswer& answer) {
  const int status = answer.status();
  return !answer.location().empty() &&
         (status == 301 || status == 302 || status == 303 || status == 307 || status == 308);
}

CheckResult judgeAnswer(const HttpAnswer& answer) {
  const int status = answer.status();
  const CheckStatus meaning = status / 100 == 2            ? CheckStatus::Passing
                              : status == kTooManyRequests ? CheckStatus::Warning
                                                           : CheckStatus::Critical;
  std::string output = "HTTP " + std::to_string(status);
  if (!answer.reason().empty()) output += " " + answer.reason();
  if (!answer.body().empty()) output += ": " + answer.body();
  return {meaning, checkOutput(output)};
}

}  // namespace clusterkit
