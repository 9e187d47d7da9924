// clusterkit: the command for people who run a cluster.
#include <Poco/Exception.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <iostream>

#include "base/version.hpp"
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
  // A command is one word, or two: "kv get".
  const std::string two = request.words[0] + (request.words.size() > 1 ? " " + request.words[1] : "");
  const auto command = std::find_if(commands().begin(), commands().end(), [&](const Command& c) {
    return c.name == request.words[0] || c.name == two;
  });
  if (command == commands().end()) throw UsageError("'" + two + "' is no command; see clusterkit help");
  const auto words = 1 + std::count(command->name.begin(), command->name.end(), ' ');
  const std::vector<std::string> arguments(request.words.begin() + words, request.words.end());
  if (arguments.size() < command->least || arguments.size() > command->most)
    throw UsageError(hintFor(*command, arguments));
  const auto access =
      command->asks == Asks::Nobody ? nullptr : accessOf(request, Logins::ofUser(variableOfProcess));
  const auto client = clientFor(request.address, access);
  int exitCode = 0;
  try {
    command->run({*client, request.output, in, out}, arguments);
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
  } catch (const Poco::Exception& error) {
    return say("the answer cannot be read: " + error.displayText(), 1);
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
