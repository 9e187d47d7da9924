// What every command of `clusterkit` is given, and how it fails.
#pragma once

#include <iosfwd>
#include <stdexcept>
#include <string>
#include <vector>

#include "cli/arguments/arguments.hpp"
#include "cli/output/printer.hpp"
#include "http/client/http_client.hpp"

namespace clusterkit::cli {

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
  Printer& out;
  std::vector<std::string> nodes = {};  // those of which `client` was chosen; empty: it is the only one

  // False: the output has to stay as scripts know it.
  bool forPeople() const { return output == Output::Table && out.terminal().present; }
};

}  // namespace clusterkit::cli
