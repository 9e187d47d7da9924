// The subjects of a diagnosis as JSON, for `clusterkit check --json` and GET /v1/check.
#pragma once

#include <vector>

#include "base/json_text.hpp"
#include "diagnosis/diagnosis.hpp"

namespace clusterkit::diagnosis {

bool isWell(const std::vector<Subject>& subjects);
// The fields `well` and `subjects`, into an open object.
void writeSubjects(JsonText& json, const std::vector<Subject>& subjects);
// The field `nodes`, likewise.
void writeNodeAnswers(JsonText& json, const ClusterAnswer& cluster);

}  // namespace clusterkit::diagnosis
