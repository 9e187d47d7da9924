// Checks and parses a node's responses, and prints them as JSON or as tables. Parsing throws JsonError.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/json_body.hpp"
#include "cli/common/commands.hpp"

namespace clusterkit::cli {

// Returns the body of a 2xx response. For any other status, throws RequestRefused with the API's message.
std::string checked(const http::ClientAnswer& response);

// Parses a response's body as a JSON object.
JsonBody answerIn(const std::string& body, JsonBody::Names names = JsonBody::Names::Exact);
// With --json, prints the body and returns nothing. Otherwise returns the parsed body for the caller to
// print.
std::optional<JsonBody> shown(const Session& session, const std::string& body);
// Works like shown(), for commands that print JSON to a pipe even without --json.
std::optional<JsonBody> shownUnlessForPeople(const Session& session, const std::string& body);
// Prints `sentence` at a terminal, and the body to a pipe or with --json.
void printDone(const Session& session, const std::string& body, const std::string& sentence);
// Returns the objects of the array `name`. Throws JsonError if the array is missing.
std::vector<JsonBody> listIn(const JsonBody& response, const char* name);

// Formats a field for a table: null as "-", an empty string as `forEmpty`, and an array of strings as "a,b".
std::string cell(const JsonBody& object, const std::string& field, const char* forEmpty = "");
// Formats an array of strings as "a, b", or as "-" if it is empty.
std::string listCell(const JsonBody& object, const std::string& field);

// A column of tableOf(). State cells are colored, and Size cells get a unit at a terminal.
struct Column {
  enum Kind : std::uint8_t { Text, State, Size };
  const char *heading, *field;
  Kind kind = Text;
};
std::vector<std::string> headingOf(const std::vector<Column>& columns);
Spans rowOf(const JsonBody& object, const std::vector<Column>& columns, const char* forEmpty);
Table tableOf(const std::vector<JsonBody>& rows, const std::vector<Column>& columns,
              const char* forEmpty = "");

// Throws CommandFailed to say that the node knows no leader. Call it after printing the node's last known
// state.
[[noreturn]] void failAsCutOff(const Session& session, const JsonBody& response);

}  // namespace clusterkit::cli
