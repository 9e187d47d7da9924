#include "cli/common/input_file.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <istream>
#include <iterator>
#include <system_error>

#include "cli/output/descriptor_stream.hpp"
#include "os/owned_descriptor.hpp"

namespace clusterkit::cli {

void withInput(const Session& session, const std::string& path,
               const std::function<void(std::istream&)>& read) {
  if (path == "-") {
    if (session.forPeople() && terminalAt(STDIN_FILENO).present)
      say("reading standard input; Ctrl-D ends it", Tone::Faint);
    return read(session.in);
  }
  const OwnedDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOCTTY));
  if (!file.open()) throw StreamError(errno, std::generic_category(), path);
  DescriptorStream in(file.get(), path);
  read(in);
}

std::string readInput(const Session& session, const std::string& path) {
  std::string all;
  withInput(session, path, [&all](std::istream& in) { all = {std::istreambuf_iterator<char>(in), {}}; });
  return all;
}

std::string nameOfInput(const std::string& path) { return path == "-" ? "standard input" : path; }

}  // namespace clusterkit::cli
