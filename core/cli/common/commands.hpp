// The commands of `clusterkit`: each asks one node over HTTP and prints a table for people, or the node's
// JSON for programs.
#pragma once

#include <cstdint>
#include <iosfwd>
#include <stdexcept>
#include <string>
#include <vector>

#include "http/client/http_client.hpp"

namespace clusterkit::cli {

// Wrong words on the command line; exit code 2.
class UsageError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};
// The node answered with an error; exit code 1.
class RequestRefused : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// Ends the command with an exit code of its own. Without a message its output has said everything.
class CommandFailed : public std::runtime_error {
 public:
  CommandFailed(int exitCode, const std::string& message) : runtime_error(message), exitCode_(exitCode) {}
  int exitCode() const { return exitCode_; }

 private:
  int exitCode_;
};

enum class Output { Table, Json };

struct Session {
  http::HttpClient& client;
  Output output;
  std::istream& in;
  std::ostream& out;
};

inline constexpr std::size_t kAnyNumber = -1;

enum class Asks : std::uint8_t { Node, Nobody };

struct Command {
  std::string name;
  std::string arguments;  // "KEY [VALUE]"
  std::string about;      // one line
  std::size_t least, most;
  void (*run)(const Session& session, const std::vector<std::string>& arguments);
  Asks asks = Asks::Node;  // Nobody: what it needs to ask, such as a token, is not looked at
};

// The body of a 2xx answer; anything else is thrown as RequestRefused with the API's own message.
std::string checked(const http::ClientAnswer& answer);

// In the order of the help text.
const std::vector<Command>& commands();

}  // namespace clusterkit::cli
