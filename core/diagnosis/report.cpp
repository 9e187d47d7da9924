#include "diagnosis/report.hpp"

#include <algorithm>

namespace clusterkit::diagnosis {

bool isWell(const std::vector<Subject>& subjects) {
  return std::all_of(subjects.begin(), subjects.end(), [](const Subject& s) { return s.findings.empty(); });
}

void writeSubjects(JsonText& json, const std::vector<Subject>& subjects) {
  json.flag("well", isWell(subjects)).key("subjects").beginArray();
  for (const Subject& subject : subjects) {
    json.beginObject().field("subject", subject.name).flag("well", subject.findings.empty());
    json.field("summary", subject.summary).key("findings").beginArray();
    for (const std::string& finding : subject.findings) json.string(finding);
    json.endArray().endObject();
  }
  json.endArray();
}

}  // namespace clusterkit::diagnosis
