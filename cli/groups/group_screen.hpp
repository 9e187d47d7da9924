// Groups as tables for people. Pure; reading throws JsonError.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/json_body.hpp"
#include "cli/common/answers.hpp"

namespace clusterkit::cli {

const std::vector<Column>& groupColumns();

// The row of the group, and its settings as `group set` takes them.
void printGroupHead(Printer& out, const JsonBody& group);

// Some: a long table is cut, and begins with the rows that an operator looks for.
enum class Rows : std::uint8_t { Some, All };
// `map` and `loads` are the responses to GET /v1/groups/{group} and …/load.
void printGroup(Printer& out, const JsonBody& map, const JsonBody& loads, Rows rows);

}  // namespace clusterkit::cli
