// `clusterkit check`: asks every node, and prints the cluster's problems with advice on one screen.
#include <algorithm>
#include <chrono>

#include "base/json_text.hpp"
#include "cli/common/commands.hpp"
#include "cli/common/node_access.hpp"
#include "cli/remote/http_source.hpp"
#include "diagnosis/cluster_responses.hpp"
#include "diagnosis/group_check.hpp"
#include "diagnosis/report.hpp"

namespace clusterkit::cli {
namespace {

using diagnosis::Subject;

constexpr int kSomethingToDo = 1, kNotAsked = 2;
constexpr http::ClientTimeouts kNodeTimeout{std::chrono::seconds(2), std::chrono::seconds(5),
                                            std::chrono::seconds(5)};

std::vector<Subject> subjectsOf(http::HttpClient& client) {
  client.setTimeouts(kNodeTimeout);
  HttpSource first(client);
  const auto connect = [access = client.access()](const diagnosis::NodeResponse& node) {
    return std::make_unique<HttpSource>(clientFor(node.address, access, kNodeTimeout));
  };
  const diagnosis::ClusterResponse cluster = diagnosis::askCluster(first, connect);
  std::vector<Subject> subjects = diagnosis::diagnose(cluster);
  if (const auto groups = diagnosis::checkGroups(first))
    subjects.push_back(diagnosis::groupsOf(*groups, cluster));
  return subjects;
}

std::string jsonOf(const std::vector<Subject>& subjects) {
  JsonText json;
  diagnosis::writeSubjects(json.beginObject(), subjects);
  return json.endObject().take();
}

Span markOf(const Subject& subject) {
  if (!subject.findings.empty()) return {"!!", Tone::Bad};
  if (!subject.warnings.empty()) return {"warn", Tone::Warning};
  return subject.isKnown ? Span("ok", Tone::Good) : Span("??", Tone::Warning);
}

void printSubjects(Printer& out, const std::vector<Subject>& subjects) {
  std::size_t width = 0;
  for (const Subject& subject : subjects) width = std::max(width, subject.name.size());
  for (const Subject& subject : subjects) {
    // Scripts match "ok  NAME", so the longer mark takes its space from the gap after the name.
    const bool warns = subject.findings.empty() && !subject.warnings.empty();
    out.spans({markOf(subject),
               warns ? " " : "  ",
               {subject.name, Tone::Strong},
               std::string(width + (warns ? 1 : 2) - subject.name.size(), ' ') + subject.summary});
    for (const std::string& finding : subject.findings) out.line({"      " + finding, Tone::Warning});
    for (const std::string& warning : subject.warnings) out.line("      warning: " + warning);
  }
}

}  // namespace

// The exit code is 0 if the cluster is healthy, 1 if there are problems, and 2 if the node could not be
// reached.
void check(const Session& session, const Arguments&) {
  std::vector<Subject> subjects;
  try {
    subjects = subjectsOf(session.client);
  } catch (const std::exception& error) {
    throw CommandFailed(kNotAsked, error.what());
  }
  session.output == Output::Json ? session.out.json(jsonOf(subjects)) : printSubjects(session.out, subjects);
  if (!diagnosis::isHealthy(subjects)) throw CommandFailed(kSomethingToDo, "");
}

}  // namespace clusterkit::cli
