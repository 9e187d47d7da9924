// Lists and resends dead letters for `clusterkit sink`. A node of 0.8 serves only its own letters. All
// functions that send requests throw RequestRefused, JsonError and http::ClientError.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/json_text.hpp"
#include "cli/common/answers.hpp"

namespace clusterkit::cli {

struct LetterChoice {
  std::string sink;
  std::string node = {};  // If it is empty, the letters of all nodes are meant.
};

struct LetterList {
  std::uint64_t total = 0, overwritten = 0;
  std::vector<JsonBody> letters;
  std::vector<JsonBody> nodes;  // It is empty in the list of one node's own letters.
  bool hasMore = false;
};

struct StoredLetters {
  std::uint64_t total = 0;
  std::string text;  // It has the total, and in a cluster the nodes' shares, such as "3 (n1: 1, n2: 2)".
};

// Returns an error that a terminal shows on one line, even if a library has written it on several.
Span errorSpan(const std::string& error, Tone tone = Tone::Plain);

// Reads the first page or all pages of the node's own letters, the newest first.
LetterList readOwnLetters(const Session& session, const std::string& sink, bool all);
// Reads the letters of the chosen nodes, the oldest first. Returns nothing if the node cannot merge them.
std::optional<LetterList> readMergedLetters(const Session& session, const LetterChoice& choice, bool all);
// Counts the letters of `sink`, an entry of GET /v1/sinks. After a refusal, it counts the node's own.
StoredLetters countLetters(const Session& session, const JsonBody& sink);
void printLetters(Printer& out, const LetterList& list);
void writeLetters(JsonText& json, const LetterList& list);

// Prefers the node's own letter, and then returns the node's response. Otherwise it prints the result itself.
std::optional<http::ClientAnswer> sendOneLetter(const Session& session, const LetterChoice& choice,
                                                std::uint64_t seq);
// Sends the letters from the event `from` on, and prints how many were delivered, also before it throws.
void sendAllLetters(const Session& session, const LetterChoice& choice, std::uint64_t from, bool force);

}  // namespace clusterkit::cli
