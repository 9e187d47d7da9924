// The program behind `clusterkit check-plugin`.
#include <signal.h>

#include <cerrno>
#include <fstream>
#include <iostream>
#include <stdexcept>
#include <system_error>

#include "base/text.hpp"
#include "cli/kit/check.hpp"
#include "os/standard_descriptors.hpp"

namespace clusterkit::kit {
namespace {

constexpr int kExitFailed = 1, kExitUsage = 2;

int complain(const std::string& what, int code) {
  std::cerr << "clusterkit: " << what << "\n";
  return code;
}

void print(const std::string& text) { std::cout << text << std::flush; }

int exitCodeOf(const Report& report) {
  if (report.count(Outcome::Failed) != 0) return kExitFailed;
  for (const Report::Component& component : report.components)
    for (const Result& result : component.results)
      if (result.verdict.outcome == Outcome::Unusable)
        return complain(component.note.id + " cannot be checked: " + result.verdict.reason, kExitUsage);
  return 0;
}

int act(const Request& request) {
  if (request.list) {
    print(request.json ? rulesJson() : rulesText());
    return 0;
  }
  std::ofstream junit;
  const auto expectWritten = [&] {
    if (!junit)
      throw std::invalid_argument("--junit " + inQuotes(request.junit) +
                                  " cannot be written: " + std::generic_category().message(errno));
  };
  if (!request.junit.empty()) junit.open(request.junit);
  expectWritten();
  const Report report = check(request, [&](const std::string& text) { print(request.json ? "" : text); });
  print(request.json ? reportJson(report) : summaryText(report));
  if (junit.is_open()) junit << reportJunit(report) << std::flush;
  expectWritten();
  return exitCodeOf(report);
}

int guardedMain(int argc, const char* const* argv) {
  try {
    const int code = act(parseRequest({argv + 1, argv + argc}));
    return std::cout ? code : complain("the output cannot be written", kExitFailed);
  } catch (const Interrupted& interrupted) {
    ::raise(interrupted.signal);
    return kExitFailed;
  } catch (const std::invalid_argument& error) {
    return complain(error.what(), kExitUsage);
  } catch (const std::exception& error) {
    return complain(error.what(), kExitFailed);
  }
}

}  // namespace
}  // namespace clusterkit::kit

int main(int argc, char** argv) {
  clusterkit::reserveStandardDescriptors();
  return clusterkit::kit::guardedMain(argc, argv);
}
