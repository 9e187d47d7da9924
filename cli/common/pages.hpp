// Reads and prints the lists that a node returns page by page, with only one page in memory. Changes made
// meanwhile may or may not be included. The functions that print write nothing until the last page has
// arrived, so a failed request leaves no partial list.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "cli/common/answers.hpp"

namespace clusterkit::cli {

struct PagedList {
  std::string target;  // It has a query, to which `after` is appended.
  const char* array;   // This is the name of the array in each page.
};

// Calls `take` with the items of each page. There is at least one page, which may be empty.
void forEachPage(http::HttpClient& client, const PagedList& list,
                 const std::function<void(const std::vector<JsonBody>&)>& take);

// Prints one JSON object, whose array has the items of all pages.
void printPagesAsJson(const Session& session, const PagedList& list);

// Prints a table like tableOf() and Printer::table(), or JSON with --json.
void printPages(const Session& session, const PagedList& list, const std::vector<Column>& columns,
                const char* forEmpty, const std::string& whenEmpty);

}  // namespace clusterkit::cli
