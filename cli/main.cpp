// clusterkit: the command for people who run a cluster.
#include <signal.h>
#include <unistd.h>

#include "base/json_body.hpp"
#include "cli/common/command_line.hpp"
#include "cli/common/node_access.hpp"
#include "cli/help.hpp"
#include "cli/invocation.hpp"
#include "cli/output/descriptor_stream.hpp"
#include "cli/watching.hpp"
#include "http/client/cluster_memory.hpp"
#include "os/standard_descriptors.hpp"

namespace clusterkit::cli {
namespace {

// Each call chooses a node anew.
void runOnce(const Request& request, const Invocation& call,
             const std::shared_ptr<const http::ClientAccess>& access, std::istream& in, Printer& out) {
  const bool chooses = call.command.asks == Asks::Node && !request.nodes.empty();
  const auto client = chooses ? clientForAnyOf(request.nodes, access) : clientFor(request.address, access);
  call.command.run({*client, request.output, in, out, request.nodes}, call.arguments);
}

std::shared_ptr<const http::ClientAccess> accessFor(const Request& request, const Invocation& call) {
  if (call.command.asks == Asks::Nobody) return nullptr;
  // These two compare the clusters of all nodes themselves, so the first response must not bind them.
  const std::string_view name = call.command.name;
  const bool asksAny = name == "snapshot restore" || (name == "check" && request.clusterId.empty());
  return http::withMemory(accessOf(request, Logins::ofUser(variableOfProcess)),
                          asksAny ? "any" : request.clusterId);
}

int act(const Request& request) {
  DescriptorStream in(STDIN_FILENO, "standard input"), stream(STDOUT_FILENO, "standard output");
  Printer out(stream, terminalAt(STDOUT_FILENO)), error = standardError();
  if (const auto exitCode = printHelpFor(request.words, out, error)) {
    out.flush();
    return *exitCode;
  }
  const Invocation call = invocationOf(request.words);
  if (request.hasJoinedAddress) call.arguments.refuseInPlaceOfValue("--address=...");
  const auto access = accessFor(request, call);
  if (call.arguments.has("--watch"))
    watch(out, out.terminal().redraws && request.output == Output::Table,
          [&](Printer& look) { runOnce(request, call, access, in, look); });
  int exitCode = 0;
  try {
    runOnce(request, call, access, in, out);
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
  Request request;
  const auto fail = [&request](const std::string& what, int code) {
    say(what, Tone::Bad);
    if (const std::string advice = adviceOnAddress(request, what); !advice.empty()) say(advice);
    return code;
  };
  try {
    request = parseCommandLine({argv + 1, argv + argc}, variableOfProcess);
    return act(request);
  } catch (const UsageError& error) {
    return fail(error.what(), 2);
  } catch (const CommandFailed& error) {
    return fail(error.what(), error.exitCode());
  } catch (const std::invalid_argument& error) {  // an address that is none
    return fail(error.what(), 2);
  } catch (const StreamError& error) {
    return error.code() == std::errc::broken_pipe ? endByBrokenPipe() : fail(error.what(), 1);
  } catch (const JsonError& error) {
    return fail(std::string("the response cannot be read: ") + error.what(), 1);
  } catch (const std::exception& error) {
    return fail(error.what(), 1);
  }
}

}  // namespace
}  // namespace clusterkit::cli

int main(int argc, char** argv) {
  clusterkit::reserveStandardDescriptors();
  return clusterkit::cli::guardedMain(argc, argv);
}
