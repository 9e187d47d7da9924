// A running driver process. Each request and each response is one line of JSON.
#pragma once

#include <Poco/JSON/Object.h>
#include <sys/types.h>

#include <chrono>
#include <map>
#include <string>
#include <vector>

namespace clusterkit::test {

class DriverProcess {
 public:
  DriverProcess(const std::vector<std::string>& command,
                const std::map<std::string, std::string>& environment);
  ~DriverProcess();  // Asks the driver to quit, and kills it if it does not exit.
  DriverProcess(const DriverProcess&) = delete;
  DriverProcess& operator=(const DriverProcess&) = delete;

  void send(const std::string& request);
  // Returns the response to the oldest open request. Throws std::runtime_error if none arrives within
  // `limit`, or if it is not JSON.
  Poco::JSON::Object::Ptr answer(std::chrono::milliseconds limit = std::chrono::seconds(60));
  Poco::JSON::Object::Ptr ask(const std::string& request) {
    send(request);
    return answer();
  }
  bool hasAnswer() const;  // Returns whether a response has begun to arrive, without waiting.

  void freeze() const;  // Returns when the process has stopped.
  void thaw() const;
  void kill() const;  // Ends a driver that waits, and therefore would not read the request to quit.

 private:
  pid_t pid_ = 0;
  int socket_ = -1;
  std::string received_;  // This has the bytes that answer() has not consumed yet.
};

}  // namespace clusterkit::test
