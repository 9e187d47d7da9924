// `clusterkit check`: is all well, and what should I do? Asks every node, and prints what they tell as one screen.
#include <algorithm>
#include <ostream>

#include "base/json_text.hpp"
#include "cli/common/commands.hpp"
#include "cli/groups/group_check.hpp"
#include "cli/remote/cluster_answers.hpp"

namespace clusterkit::cli {
namespace {

constexpr int kSomethingToDo = 1, kNotAsked = 2;

bool isWell(const std::vector<Subject>& subjects) {
  return std::all_of(subjects.begin(), subjects.end(), [](const Subject& s) { return s.findings.empty(); });
}

std::string jsonOf(const std::vector<Subject>& subjects) {
  JsonText json;
  json.beginObject().flag("well", isWell(subjects)).key("subjects").beginArray();
  for (const Subject& subject : subjects) {
    json.beginObject().field("subject", subject.name).flag("well", subject.findings.empty());
    json.field("summary", subject.summary).key("findings").beginArray();
    for (const std::string& finding : subject.findings) json.string(finding);
    json.endArray().endObject();
  }
  json.endArray().endObject();
  return json.take() + "\n";
}

std::string screenOf(const std::vector<Subject>& subjects) {
  std::size_t width = 0;
  for (const Subject& subject : subjects) width = std::max(width, subject.name.size());
  std::string screen;
  for (const Subject& subject : subjects) {
    screen += subject.findings.empty() ? "ok  " : "!!  ";
    screen += subject.name + std::string(width + 2 - subject.name.size(), ' ') + subject.summary + "\n";
    for (const std::string& finding : subject.findings) screen += "      " + finding + "\n";
  }
  return screen;
}

}  // namespace

// Ends with exit code 0: all is well, 1: something is to be done, 2: the node could not be asked.
void check(const Session& session, const Arguments&) {
  std::vector<Subject> subjects;
  try {
    subjects = diagnose(askCluster(session.client));
    if (const auto groups = checkGroups(session.client))
      subjects.push_back({"groups", groups->summary, groups->findings});
  } catch (const std::exception& error) {
    throw CommandFailed(kNotAsked, error.what());
  }
  session.out << (session.output == Output::Json ? jsonOf(subjects) : screenOf(subjects));
  if (!isWell(subjects)) throw CommandFailed(kSomethingToDo, "");
}

}  // namespace clusterkit::cli
