// clusterkit: the command for people who run a cluster.
#include <signal.h>
#include <unistd.h>

#include <iostream>

#include "base/json_body.hpp"
#include "base/version.hpp"
#include "cli/commands.hpp"
#include "cli/common/command_line.hpp"
#include "cli/common/descriptor_stream.hpp"
#include "cli/common/node_access.hpp"
#include "os/standard_descriptors.hpp"

namespace clusterkit::cli {
namespace {

int act(const Request& request) {
  DescriptorStream in(STDIN_FILENO, "standard input"), out(STDOUT_FILENO, "standard output");
  if (request.words.empty() || request.words[0] == "help" || request.words[0] == "--help") {
    out << usage() << std::flush;
    return request.words.empty() ? 2 : 0;
  }
  if (request.words[0] == "--version") {
    out << "clusterkit " << kVersion << "\n" << std::flush;
    return 0;
  }
  const auto [command, arguments] = invocationOf(request.words);
  const auto access =
      command.asks == Asks::Nobody ? nullptr : accessOf(request, Logins::ofUser(variableOfProcess));
  const bool chooses = command.asks == Asks::Node && !request.nodes.empty();
  const auto client = chooses ? clientForAnyOf(request.nodes, access) : clientFor(request.address, access);
  int exitCode = 0;
  try {
    command.run({*client, request.output, in, out, request.nodes}, arguments);
  } catch (const CommandFailed& failure) {
    out.flush();  // what it has said before it failed
    if (failure.what()[0] != '\0') throw;
    exitCode = failure.exitCode();
  }
  out.flush();
  return exitCode;
}

// Ends as programs do that write to a pipe which nobody reads any more: killed by SIGPIPE, without a word.
// Poco blocks the signal, which also waits since the write that failed.
int endByBrokenPipe() {
  sigset_t pipe;
  sigemptyset(&pipe);
  sigaddset(&pipe, SIGPIPE);
  pthread_sigmask(SIG_UNBLOCK, &pipe, nullptr);
  return 1;  // the parent has it ignored
}

int guardedMain(int argc, const char* const* argv) {
  const auto say = [](const std::string& what, int code) {
    std::cerr << "clusterkit: " << what << "\n";
    return code;
  };
  try {
    return act(parseCommandLine({argv + 1, argv + argc}, variableOfProcess));
  } catch (const UsageError& error) {
    return say(error.what(), 2);
  } catch (const CommandFailed& error) {
    return say(error.what(), error.exitCode());
  } catch (const std::invalid_argument& error) {  // an address that is none
    return say(error.what(), 2);
  } catch (const StreamError& error) {
    return error.code() == std::errc::broken_pipe ? endByBrokenPipe() : say(error.what(), 1);
  } catch (const JsonError& error) {
    return say(std::string("the answer cannot be read: ") + error.what(), 1);
  } catch (const std::exception& error) {
    return say(error.what(), 1);
  }
}

}  // namespace
}  // namespace clusterkit::cli

int main(int argc, char** argv) {
  clusterkit::reserveStandardDescriptors();
  return clusterkit::cli::guardedMain(argc, argv);
}
