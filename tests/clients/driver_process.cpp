#include "clients/driver_process.hpp"

#include <Poco/JSON/Parser.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <stdexcept>
#include <system_error>

#include "support/eventually.hpp"

namespace clusterkit::test {
namespace {

std::vector<char*> pointers(std::vector<std::string>& strings) {
  std::vector<char*> out;
  for (std::string& text : strings) out.push_back(text.data());
  out.push_back(nullptr);
  return out;
}

}  // namespace

DriverProcess::DriverProcess(const std::vector<std::string>& command,
                             const std::map<std::string, std::string>& environment) {
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
    throw std::system_error(errno, std::generic_category(), "socketpair");
  socket_ = ends[0];
  std::vector<std::string> arguments = command, variables;
  for (char** variable = environ; *variable != nullptr; ++variable) variables.emplace_back(*variable);
  for (const auto& [name, value] : environment) variables.push_back(name + "=" + value);
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  ::posix_spawn_file_actions_adddup2(&actions, ends[1], STDIN_FILENO);
  ::posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO);
  const int error = ::posix_spawnp(&pid_, arguments[0].c_str(), &actions, nullptr, pointers(arguments).data(),
                                   pointers(variables).data());
  ::posix_spawn_file_actions_destroy(&actions);
  ::close(ends[1]);
  if (error != 0) throw std::system_error(error, std::generic_category(), arguments[0]);
}

DriverProcess::~DriverProcess() {
  const std::string quit = "{\"do\":\"quit\"}\n";
  (void)::send(socket_, quit.data(), quit.size(), MSG_NOSIGNAL);
  int status = 0;
  const bool ended = eventually([&] { return ::waitpid(pid_, &status, WNOHANG) == pid_; }, 5s);
  if (!ended && ::kill(pid_, SIGKILL) == 0) ::waitpid(pid_, &status, 0);
  ::close(socket_);
}

void DriverProcess::send(const std::string& request) {
  const std::string line = request + "\n";
  if (::send(socket_, line.data(), line.size(), MSG_NOSIGNAL) != static_cast<ssize_t>(line.size()))
    throw std::runtime_error("the driver has ended before: " + request);
}

bool DriverProcess::hasAnswer() const {
  pollfd wait{socket_, POLLIN, 0};
  return !received_.empty() || ::poll(&wait, 1, 0) > 0;
}

void DriverProcess::freeze() const {
  int status = 0;
  if (::kill(pid_, SIGSTOP) != 0 || ::waitpid(pid_, &status, WUNTRACED) != pid_)
    throw std::system_error(errno, std::generic_category(), "SIGSTOP");
}

void DriverProcess::thaw() const { ::kill(pid_, SIGCONT); }

void DriverProcess::kill() const { ::kill(pid_, SIGKILL); }

Poco::JSON::Object::Ptr DriverProcess::answer(std::chrono::milliseconds limit) {
  const auto deadline = std::chrono::steady_clock::now() + limit;
  std::size_t end = 0;
  while ((end = received_.find('\n')) == std::string::npos) {
    const auto left =
        std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
    pollfd wait{socket_, POLLIN, 0};
    if (left <= 0ms || ::poll(&wait, 1, static_cast<int>(left.count())) == 0)
      throw std::runtime_error("the driver does not respond");
    char buffer[4096];
    const ssize_t count = ::read(socket_, buffer, sizeof buffer);
    if (count <= 0) throw std::runtime_error("the driver has ended; its errors stand above");
    received_.append(buffer, static_cast<std::size_t>(count));
  }
  const std::string line = received_.substr(0, end);
  received_.erase(0, end + 1);
  return Poco::JSON::Parser().parse(line).extract<Poco::JSON::Object::Ptr>();
}

}  // namespace clusterkit::test
