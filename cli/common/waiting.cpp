#include "cli/common/waiting.hpp"

#include <algorithm>
#include <chrono>
#include <thread>
#include <utility>

#include "base/units.hpp"
#include "cli/common/node_access.hpp"
#include "cli/output/progress.hpp"
#include "http/client/cluster_memory.hpp"
#include "http/client/error_response.hpp"

namespace clusterkit::cli {
namespace {

constexpr std::chrono::milliseconds kPollPause{100};
constexpr std::chrono::seconds kOutagePause{1};
constexpr const char* kAppliedIndex = "X-ClusterKit-Index";

// Returns "" for a response that is final. The statuses 502 and 504 come from a proxy.
std::string describeOutage(const http::ClientAnswer& response) {
  if (response.status == 429) return "the node limits the requests of this machine";
  const auto refusal = response.status == 503 ? http::parseErrorResponse(response) : std::nullopt;
  if (refusal && (refusal->code == "wrong_cluster" || refusal->code == "unauthorized"))
    return refusal->message;
  return response.status >= 502 && response.status <= 504 ? "the node is not ready" : "";
}

http::ClusterMemory* memoryOf(const Session& session) {
  const auto& access = session.client.access();
  return access ? access->memory.get() : nullptr;
}

}  // namespace

void Reader::followMembers() {
  http::ClusterMemory* const memory = memoryOf(session_);
  needsMembers_ = memory != nullptr;
  if (needsMembers_) memory->followMembers();
}

void Reader::chooseNode() {
  std::vector<std::string> nodes = session_.nodes;
  if (nodes.empty()) nodes.push_back(session_.client.address());
  if (const http::ClusterMemory* memory = memoryOf(session_))
    for (const std::string& member : memory->members())
      if (std::ranges::find(nodes, member) == nodes.end()) nodes.push_back(member);
  if (nodes.size() > 1 || other_) other_ = clientForAnyOf(nodes, session_.client.access());
}

http::ClientAnswer Reader::get(const std::string& target) {
  if (std::exchange(failed_, true)) chooseNode();
  try {
    // The node may fail during the first long poll, before a response has listed the members.
    if (needsMembers_) needsMembers_ = !describeOutage(client().get("/v1/access/self")).empty();
    http::ClientAnswer response = client().get(target, headers_);
    failed_ = !describeOutage(response).empty();
    return response;
  } catch (const http::ClientError&) {
    if (http::ClusterMemory* memory = memoryOf(session_)) memory->recordSilence(client().address());
    throw;
  }
}

std::optional<http::ClientAnswer> Reader::follow(const std::string& target) {
  std::string outage;
  try {
    http::ClientAnswer response = get(target);
    outage = describeOutage(response);
    outageReported_ = outageReported_ && !outage.empty();
    if (outage.empty()) return response;
  } catch (const http::ClientError& error) {
    outage = error.what();
  }
  if (!std::exchange(outageReported_, true)) say(outage + "; retrying");
  std::this_thread::sleep_for(kOutagePause);
  return std::nullopt;
}

std::optional<Duration> parseWait(const Arguments& arguments) {
  const auto text = arguments.value("--wait");
  if (!text) return std::nullopt;
  if (text->empty()) return kUsualWait;
  if (const auto time = parseDuration(*text)) return time;
  throw UsageError("--wait '" + *text + "': expected a time such as 30s or 2m");
}

Waited waitUntil(Duration timeout, const std::function<std::optional<Pending>()>& pollOnce) {
  const auto began = std::chrono::steady_clock::now();
  for (Progress progress;;) {
    const std::optional<Pending> pending = pollOnce();
    if (!pending) return {true};
    if (std::chrono::steady_clock::now() - began + kPollPause > timeout) return {false, pending->text};
    progress.show(pending->text, pending->done, pending->total);
    std::this_thread::sleep_for(kPollPause);
  }
}

http::ClientAnswer awaitChange(
    const Session& session, const http::ClientAnswer& change, const std::string& target, Duration timeout,
    const std::string& what,
    const std::function<std::optional<Pending>(const http::ClientAnswer&)>& progressOf) {
  Reader reader(session);
  http::ClientAnswer response;
  const Waited waited = waitUntil(timeout, [&]() -> std::optional<Pending> {
    try {
      response = reader.get(target);
    } catch (const http::ClientError& error) {
      return Pending{error.what()};
    }
    if (const std::string outage = describeOutage(response); !outage.empty()) return Pending{outage};
    if (response.number(kAppliedIndex) < change.number(kAppliedIndex))
      return Pending{reader.client().address() + " is behind"};
    return progressOf(response);
  });
  if (waited.done) return response;
  throw RequestRefused(what + " is still in progress after " + formatDuration(timeout) + ": " + waited.last);
}

}  // namespace clusterkit::cli
