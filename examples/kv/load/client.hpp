// A client of the key-value servers. Only one thread may use it.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

class Client {
 public:
  virtual ~Client() = default;
  // Both throw std::exception if there is no response. A write may or may not take effect then.
  virtual void set(const std::string& key, const std::string& value) = 0;
  virtual std::optional<std::string> get(const std::string& key) = 0;
};

// Creates a client that asks one server, which forwards requests for keys of other servers. When that server
// is down, the client continues with the next.
std::unique_ptr<Client> makeServerClient(std::vector<std::string> servers, std::size_t first);
// Creates a client that writes to all owners itself, and learns from `nodes` who they are.
std::unique_ptr<Client> makeOwnersClient(std::vector<std::string> nodes);
