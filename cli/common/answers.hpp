// What a node answers: checked, read, and printed as JSON or as a table. Reading throws JsonError.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/json_body.hpp"
#include "cli/common/commands.hpp"

namespace clusterkit::cli {

// The body of a 2xx answer; anything else is thrown as RequestRefused with the API's own message.
std::string checked(const http::ClientAnswer& answer);
// The same where a 404 means that the node's version lacks `feature`.
std::string checked(const http::ClientAnswer& answer, const std::string& feature);

JsonBody answerIn(const std::string& body, JsonBody::Names names = JsonBody::Names::Exact);
// With --json it prints the body; otherwise it gives the body parsed.
std::optional<JsonBody> shown(const Session& session, const std::string& body);
// For commands that give a pipe JSON also without --json: it gives the body parsed only at a terminal.
std::optional<JsonBody> shownUnlessForPeople(const Session& session, const std::string& body);
// Such a command that has one sentence for people.
void printDone(const Session& session, const std::string& body, const std::string& sentence);
// The objects of an array that must be there.
std::vector<JsonBody> listIn(const JsonBody& answer, const char* name);

// A field for people: "-" for null, and an array of strings as "a,b".
std::string cell(const JsonBody& object, const std::string& field, const char* forEmpty = "");
// The same for an array, with blanks: "a, b".
std::string listCell(const JsonBody& object, const std::string& field);

struct Column {
  enum Kind : std::uint8_t { Text, State, Size };
  const char *heading, *field;
  Kind kind = Text;
};
Table tableOf(const std::vector<JsonBody>& rows, const std::vector<Column>& columns,
              const char* forEmpty = "");
// Asks page after page for the array `list`. What changes meanwhile may or may not be in it.
std::vector<JsonBody> pagesOf(http::HttpClient& client, const std::string& target, const char* list);
// With --json it prints that array; otherwise it gives it.
std::optional<std::vector<JsonBody>> shownPages(const Session& session, const std::string& target,
                                                const char* list);

// Call it after the output, which says what the node knew last.
[[noreturn]] void failAsCutOff(const Session& session, const JsonBody& answer);

}  // namespace clusterkit::cli
