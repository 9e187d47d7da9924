#include "diagnosis/report.hpp"

#include <algorithm>

namespace clusterkit::diagnosis {

bool isHealthy(const std::vector<Subject>& subjects) {
  return std::all_of(subjects.begin(), subjects.end(), [](const Subject& s) { return s.findings.empty(); });
}

void writeSubjects(JsonText& json, const std::vector<Subject>& subjects) {
  json.flag("well", isHealthy(subjects)).key("subjects").beginArray();
  for (const Subject& subject : subjects) {
    json.beginObject().field("subject", subject.name).flag("well", subject.findings.empty());
    // Monitors that predate `warnings` look for them in the summary.
    std::string summary = subject.summary;
    for (const std::string& warning : subject.warnings) summary += "; warning: " + warning;
    json.field("summary", summary).key("findings").beginArray();
    for (const std::string& finding : subject.findings) json.string(finding);
    json.endArray().key("warnings").beginArray();
    for (const std::string& warning : subject.warnings) json.string(warning);
    json.endArray().flag("known", subject.isKnown).endObject();
  }
  json.endArray();
}

void writeNodeResponses(JsonText& json, const ClusterResponse& cluster) {
  json.key("nodes").beginArray();
  for (const NodeResponse& node : cluster.nodes) {
    const bool responds = node.silence.empty();
    json.beginObject()
        .field("id", node.id)
        .field("address", node.address)
        .field("status", node.status.text());
    json.flag("answers", responds).field("silence", node.silence).field("problem", node.problem);
    if (node.serving.stalled) json.field("stall", node.serving.message);
    if (const auto delay = node.serving.diskDelay.count(); delay > 0)
      json.key("disk_delay_ms").integer(delay);
    json.key("warnings").beginArray();
    for (const std::string& warning : node.warnings) json.string(warning);
    json.endArray().field("applied_index", node.appliedIndex);
    json.field("lag", responds ? cluster.commitIndex - std::min(cluster.commitIndex, node.appliedIndex) : 0);
    json.flag("sinks_known", responds && node.sinksKnown).key("sinks").beginArray();
    std::vector<SinkAnswer> sinks = node.sinks;
    if (node.copyHook) sinks.push_back(*node.copyHook);
    for (const SinkAnswer& sink : sinks) {
      json.beginObject().field("name", sink.name).field("state", sink.state.text()).field("lag", sink.lag);
      if (sink.storedLetters) json.field("dead_letters_stored", *sink.storedLetters);
      if (sink.retrying) json.flag("retrying", true);
      if (sink.failing) json.flag("failing", true);
      if (sink.kept > 0) json.field("kept", sink.kept);
      json.field("last_error", sink.lastError).endObject();
    }
    json.endArray().endObject();
  }
  json.endArray();
}

}  // namespace clusterkit::diagnosis
