#include "diagnosis/expiry.hpp"

#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "base/text.hpp"

namespace clusterkit::diagnosis {
namespace {

std::string whenText(std::uint64_t seconds) {
  constexpr std::uint64_t kMinute = 60, kHour = 60 * kMinute, kDay = 24 * kHour;
  if (seconds == 0) return " has expired";
  if (seconds < 2 * kMinute) return " expires in " + std::to_string(seconds) + " s";
  if (seconds < 2 * kHour) return " expires in " + std::to_string(seconds / kMinute) + " minutes";
  if (seconds < 2 * kDay) return " expires in " + std::to_string(seconds / kHour) + " hours";
  return " expires in " + std::to_string(seconds / kDay) + " days";
}

// An expiry that several nodes report.
struct SharedExpiry {
  ExpiryResponse first;  // the earliest
  std::vector<std::string> nodes;

  std::string text() const {
    const std::string when = whenText(first.secondsLeft);
    if (first.what == ExpiryKind::AdminToken) return "the last token with the permission admin=write" + when;
    if (first.what == ExpiryKind::Certificate)
      return "the " + first.port + " certificate of " + joined(nodes) + when;
    return (first.name.empty() ? "a CA" : "the CA " + inQuotes(first.name)) + " of the " + first.port +
           " port of " + joined(nodes) + when;
  }
  std::string remedy() const {
    if (first.what == ExpiryKind::Certificate) return "replace its files, which needs no restart";
    if (first.what != ExpiryKind::AdminToken) return "renew it, or move to another CA and remove this one";
    return first.secondsLeft == 0 ? "create another one with the file operator.token of a node"
                                  : "create another one with clusterkit token new";
  }
};

std::string tokenWarning(const TokenExpiryResponse& token) {
  const std::string name = "token " + inQuotes(token.name), when = whenText(token.secondsLeft);
  if (token.isFormerSecret)
    return "the former secret of " + name + " is still in use, and" + when + ": give its clients the new one";
  return name + " is in use, and" + when +
         ": renew it with 'clusterkit token new --replace --overlap', or revoke it "
         "(docs/operate/security.md)";
}

// Adds one warning for each secret, whichever nodes have seen it.
void warnOfTokens(const ClusterResponse& cluster, Subject& subject) {
  std::map<std::pair<std::string, bool>, TokenExpiryResponse> tokens;
  for (const NodeResponse& node : cluster.nodes)
    for (const TokenExpiryResponse& token : node.expiringTokens)
      tokens.try_emplace({token.name, token.isFormerSecret}, token);
  for (const auto& [key, token] : tokens) subject.addWarning(tokenWarning(token));
}

}  // namespace

std::optional<Subject> expiryOf(const ClusterResponse& cluster) {
  Subject subject{"expiry", "", {}};
  std::map<std::tuple<std::string, std::string, std::string, bool>, SharedExpiry> all;
  for (const NodeResponse& node : cluster.nodes) {
    for (const ExpiryResponse& one : node.expiries) {
      if (one.renewalRefused)
        subject.findings.push_back(
            node.id + " refuses its new " + one.port +
            " certificate files: correct them before it restarts; its log has the reason under " +
            (one.port == "http" ? "tls" : "transport") + "_files_refused");
      SharedExpiry& shared = all[{one.what.text(), one.port,
                                  one.what == ExpiryKind::Certificate ? node.id : one.name, one.soon}];
      if (shared.nodes.empty() || one.secondsLeft < shared.first.secondsLeft) shared.first = one;
      shared.nodes.push_back(node.id);
    }
  }
  const SharedExpiry* next = nullptr;
  for (const auto& [key, shared] : all) {
    if (next == nullptr || shared.first.secondsLeft < next->first.secondsLeft) next = &shared;
    if (shared.first.soon)
      subject.findings.push_back(shared.text() + ": " + shared.remedy() + " (docs/operate/security.md)");
  }
  warnOfTokens(cluster, subject);
  if (next == nullptr && subject.warnings.empty()) return std::nullopt;
  const bool tokensAreNext = next == nullptr || (!next->first.soon && !subject.warnings.empty());
  subject.summary = tokensAreNext ? "tokens need renewal" : next->text();
  return subject;
}

}  // namespace clusterkit::diagnosis
