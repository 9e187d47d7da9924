// Runs the CLI's commands against the real API of a FakeCluster.
#pragma once

#include <sstream>

#include "api/support/api_fixture.hpp"
#include "base/text.hpp"
#include "cli/invocation.hpp"

namespace clusterkit::test {

class CommandTest : public http::test::ApiTest {
 protected:
  using Arguments = std::vector<std::string>;

  std::string run(std::string_view command, const Arguments& arguments,
                  cli::Output output = cli::Output::Table) const {
    Arguments words = splitTrimmed(command, ' ');
    words.insert(words.end(), arguments.begin(), arguments.end());
    const cli::Invocation call = cli::invocationOf(words);
    http::HttpClient client(address_);
    std::istringstream in(input_);
    std::ostringstream out;
    cli::Printer printer(out, terminal_);
    call.command.run({client, output, in, printer}, call.arguments);
    return out.str();
  }
  template <class Error>
  std::string refusalOf(std::string_view command, const Arguments& arguments) const {
    try {
      return run(command, arguments);
    } catch (const Error& error) {
      return error.what();
    }
  }

  cli::Terminal terminal_;
  std::string input_ = "from standard input";
  const std::string address_ = "127.0.0.1:" + std::to_string(server_.port());
};

}  // namespace clusterkit::test
