// Prints groups as tables. Pure; the functions throw JsonError for a malformed response.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/json_body.hpp"
#include "cli/common/answers.hpp"

namespace clusterkit::cli {

const std::vector<Column>& groupColumns();

// Prints the group's row, and its settings in the form that `group set` accepts.
void printGroupHead(Printer& out, const JsonBody& group);

// With Some, a long table is cut short and begins with the rows that need attention.
enum class Rows : std::uint8_t { Some, All };
// Prints the group with its workers and partitions. `map` and `loads` are the responses to GET
// /v1/groups/{group} and GET /v1/groups/{group}/load.
void printGroup(Printer& out, const JsonBody& map, const JsonBody& loads, Rows rows);

}  // namespace clusterkit::cli
