#include "services/checks/http_dialog.hpp"

#include <algorithm>

#include "base/base64.hpp"
#include "base/text.hpp"
#include "http/common/client_headers.hpp"
#include "services/spec/check_origin.hpp"

namespace clusterkit {
namespace {

constexpr int kSeeOther = 303, kTooManyRequests = 429;
constexpr int kMaxRedirects = 10;
constexpr std::size_t kMaxHead = 256 * 1024;

bool isFraming(std::string_view header) {
  return equalsIgnoreCase(header, "Connection") || equalsIgnoreCase(header, "Content-Length") ||
         equalsIgnoreCase(header, "Transfer-Encoding");
}

// Servers know the standard methods only in capitals. Any other method keeps its case.
std::string methodToSend(const std::string& given) {
  for (const char* standard :
       {"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS", "TRACE", "CONNECT"})
    if (equalsIgnoreCase(given, standard)) return standard;
  return given.empty() ? "GET" : given;
}

std::string requestOf(const CheckSpec& check, const Url& url) {
  std::vector<http::Header> headers;
  const auto given = [&check](std::string_view name) {
    return std::any_of(check.headers.begin(), check.headers.end(),
                       [name](const auto& header) { return equalsIgnoreCase(header.first, name); });
  };
  if (!given("Host")) headers.push_back({"Host", url.authority()});
  if (!given("User-Agent")) headers.push_back({"User-Agent", "ClusterKit-Check"});
  if (!given("Accept")) headers.push_back({"Accept", "text/plain, */*"});
  if (isRemote(check)) headers.push_back({http::kRemoteCheckHeader, "true"});
  for (const auto& [name, value] : check.headers)
    if (!isFraming(name)) headers.push_back({name, value});
  // RFC 9110, section 8.6: a method that expects content has a length, also 0.
  if (!check.body.empty() || check.method == "POST" || check.method == "PUT" || check.method == "PATCH")
    headers.push_back({"Content-Length", std::to_string(check.body.size())});
  headers.push_back({"Connection", "close"});
  return http::requestBytes(check.method, url.target, headers, check.body);
}

// RFC 9110, section 15.4.
bool turnsIntoGet(int status, const std::string& method) {
  if (status == kSeeOther) return method != "HEAD";
  return status < kSeeOther && method == "POST";
}

void hideAll(std::string& text, const std::string& secret) {
  constexpr std::string_view kHidden = "***";
  if (secret.empty()) return;
  for (std::size_t at = 0; (at = text.find(secret, at)) != text.npos; at += kHidden.size())
    text.replace(at, secret.size(), kHidden);
}

// Returns the parts of a header that a response must not reveal. A short value would match ordinary text.
std::vector<std::string> secretsOfHeader(const std::string& name, const std::string& value) {
  constexpr std::size_t kMinSecretBytes = 8;
  const std::string lower = lowered(name);
  const bool isPublic = lower == "host" || lower == "user-agent" || lower.starts_with("accept") ||
                        lower.starts_with("content-");
  if (isPublic || isFraming(name) || value.size() < kMinSecretBytes) return {};
  // A server may cite the token without its scheme, such as "Bearer".
  const std::string token = value.substr(value.rfind(' ') + 1);
  return token.size() < kMinSecretBytes ? std::vector{value} : std::vector{value, token};
}

}  // namespace

HttpDialog::HttpDialog(CheckSpec check, const HttpTarget& target)
    : check_(std::move(check)), url_(target.url) {
  check_.method = methodToSend(check_.method);
  if (target.login)
    secrets_ = {toBase64(target.login->user + ":" + target.login->password), target.login->password};
  for (const auto& [name, value] : check_.headers)
    for (const std::string& secret : secretsOfHeader(name, value)) secrets_.push_back(secret);
  if (target.login) check_.headers["Authorization"] = "Basic " + secrets_.front();
  // Error pages often repeat the URL.
  if (const std::size_t query = url_.target.find('?'); query != std::string::npos)
    secrets_.push_back(url_.target.substr(query));
  ask();
}

void HttpDialog::ask() {
  request_ = requestOf(check_, url_);
  response_ = std::make_unique<http::ResponseParser>(
      http::ResponseParser::Options{.longestHead = kMaxHead, .hasBody = check_.method != "HEAD"});
}

CheckDialog::Step HttpDialog::take(std::string_view bytes, bool last) {
  using Progress = http::ResponseParser::Progress;
  response_->take(bytes);
  if (last) response_->end();
  const bool goesOn = response_->progress() == Progress::Incomplete;
  if (!response_->hasHead()) return goesOn ? Step(GoOn{}) : failedRun("the service " + response_->problem());
  if (const std::string* location = locationToFollow()) return follow(*location);
  return goesOn && response_->body().size() < 2 * kMaxCheckOutput ? Step(GoOn{}) : resultOfResponse();
}

std::optional<CheckResult> HttpDialog::resultSoFar() const {
  if (!response_->hasHead() || locationToFollow() != nullptr) return std::nullopt;
  return resultOfResponse();
}

const std::string* HttpDialog::locationToFollow() const {
  const int status = response_->head().status;
  const bool redirects = status == 301 || status == 302 || status == 303 || status == 307 || status == 308;
  const std::string* location = response_->head().headers.find("Location");
  return redirects && !check_.noRedirects && location != nullptr && !location->empty() ? location : nullptr;
}

CheckDialog::Step HttpDialog::follow(const std::string& location) {
  const int status = response_->head().status;
  const auto refuse = [&](const char* why) {
    return failedRun("HTTP " + std::to_string(status) + " to " + shownUrl(location) + ": " + why);
  };
  const auto to = redirected(url_, location);
  if (!to) return refuse("expected an http or https URL without a user");
  if (++redirects_ > kMaxRedirects) return failedRun("more than 10 redirects");
  if (turnsIntoGet(status, check_.method)) {
    check_.method = "GET";
    check_.body.clear();
    std::erase_if(check_.headers,
                  [](const auto& header) { return lowered(header.first).starts_with("content-"); });
  }
  const bool sameHost = equalsIgnoreCase(to->server.host, url_.server.host);
  if (!sameHost) check_.serverName.clear();
  // Any header and any body may be a credential.
  if (!sameHost || to->secure != url_.secure || to->server.port != url_.server.port) {
    if (!check_.body.empty()) return refuse("a check sends its body to no other server");
    check_.headers.clear();
  }
  url_ = *to;
  ask();
  return Reconnect{};
}

CheckResult HttpDialog::resultOfResponse() const {
  const http::ResponseHead& head = response_->head();
  const CheckStatus meaning = head.status / 100 == 2            ? CheckStatus::Passing
                              : head.status == kTooManyRequests ? CheckStatus::Warning
                                                                : CheckStatus::Critical;
  std::string said = head.reason.empty() ? "" : " " + head.reason;
  // This takes more than the output keeps, so that a secret at the cut is still masked completely.
  if (!response_->body().empty()) said += ": " + response_->body().substr(0, 2 * kMaxCheckOutput);
  for (const std::string& secret : secrets_) hideAll(said, secret);
  return {meaning, checkOutput("HTTP " + std::to_string(head.status) + said)};
}

}  // namespace clusterkit
