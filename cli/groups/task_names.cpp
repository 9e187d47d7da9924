#include "cli/groups/task_names.hpp"

#include <fcntl.h>

#include <cerrno>
#include <istream>
#include <iterator>

#include "base/blanks.hpp"
#include "base/text.hpp"
#include "base/text_encoding.hpp"
#include "cli/arguments/arguments.hpp"
#include "cli/output/descriptor_stream.hpp"
#include "cluster/groups/group.hpp"
#include "os/owned_descriptor.hpp"

namespace clusterkit::cli {
namespace {

// This fits the maximum number of tasks with the longest names, in UTF-16.
constexpr std::size_t kLargestTaskFile = 8 * 1024 * 1024;

std::string taskTextOf(std::istream& in, const std::string& source) {
  std::string bytes;
  for (std::istreambuf_iterator<char> at(in), end; at != end; ++at) {
    if (bytes.size() == kLargestTaskFile) throw UsageError(source + ": a list of tasks may have 8 MiB");
    bytes += *at;
  }
  try {
    return decodeText(bytes);
  } catch (const EncodingError& error) {
    throw UsageError(source + ":" + std::to_string(error.line) + ": " + error.what());
  }
}

TaskNames tasksOfLines(std::istream& in, const std::string& source) {
  const std::string text = taskTextOf(in, source);
  TaskNames tasks;
  std::size_t number = 0;
  for (const std::string& line :
       splitWithoutBlanks(text, text.find('\n') != std::string::npos ? '\n' : '\r')) {
    ++number;
    if (line.empty()) continue;
    if (const std::string fault = faultOfTaskName(line); !fault.empty())
      throw UsageError(source + ":" + std::to_string(number) + ": " + fault);
    tasks.insert(line);
  }
  if (tasks.empty()) throw UsageError(source + " names no task; write one name on each line");
  return tasks;
}

}  // namespace

TaskNames tasksOfWords(const std::vector<std::string>& words) {
  TaskNames tasks;
  for (const std::string& word : words) {
    for (const std::string& name : splitWithoutBlanks(word, ',')) {
      if (const std::string fault = faultOfTaskName(name); !fault.empty()) throw UsageError(fault);
      tasks.insert(name);
    }
  }
  return tasks;
}

TaskNames tasksOfFile(const std::string& path, std::istream& standardInput) {
  if (path == "-") return tasksOfLines(standardInput, "standard input");
  const std::string source = oneLine(path);
  const OwnedDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (file.get() < 0) throw StreamError(errno, std::generic_category(), source);
  DescriptorStream in(file.get(), source);
  return tasksOfLines(in, source);
}

}  // namespace clusterkit::cli
