// Lets a loop, which waits for descriptors to be readable, wait for others to be writable too. [loop]
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>

#include "os/owned_descriptor.hpp"
#include "runtime/event_loop.hpp"

namespace clusterkit {

class SocketWatch {
 public:
  explicit SocketWatch(DescriptorWatch& loop);  // throws std::system_error
  ~SocketWatch();
  SocketWatch(const SocketWatch&) = delete;
  SocketWatch& operator=(const SocketWatch&) = delete;

  enum class For : std::uint8_t { Reading, Writing };
  // Runs `ready` in each turn while that is possible, or the descriptor has an error; replaces an earlier call.
  void watch(int descriptor, For what, std::function<void()> ready);
  void unwatch(int descriptor);  // before it is closed; also from its task

 private:
  void look();

  DescriptorWatch& loop_;
  const OwnedDescriptor poll_;
  std::map<int, std::shared_ptr<const std::function<void()>>> watched_;
};

}  // namespace clusterkit
