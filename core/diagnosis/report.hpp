// The subjects of a diagnosis as JSON, for `clusterkit check --json` and GET /v1/check.
#pragma once

#include <vector>

#include "base/json_text.hpp"
#include "diagnosis/diagnosis.hpp"

namespace clusterkit::diagnosis {

bool isHealthy(const std::vector<Subject>& subjects);
// Writes the fields `well` and `subjects` into an open object.
void writeSubjects(JsonText& json, const std::vector<Subject>& subjects);
// Writes the field `nodes` into an open object.
void writeNodeResponses(JsonText& json, const ClusterResponse& cluster);

}  // namespace clusterkit::diagnosis
