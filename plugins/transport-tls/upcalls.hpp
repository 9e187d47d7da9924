// Queues the upcalls to the host in order, so that none is made from within a call by the host.
#pragma once

#include <clusterkit/transport.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace clusterkit::tls_transport {

// Runs on the node loop.
class Upcalls {
 public:
  struct Received {
    std::uint64_t from;
    std::uint32_t lane;
    Buffer message;
  };
  struct PeerChanged {
    std::uint64_t member;
    bool up;
    std::optional<Error> why = {};  // Unset if there was no failure.
  };
  struct Writable {
    std::uint64_t member;
    std::uint32_t lane;
  };
  using Upcall = std::variant<Received, PeerChanged, Writable>;

  // Throws Error if the host lacks the interface for transports.
  explicit Upcalls(Host host);

  // Queues an upcall for the next deliver(). PeerChanged and Writable also schedule that for the loop's next
  // turn.
  void add(Upcall upcall);
  void deliver();

 private:
  void callHost(Received& received) const;
  void callHost(const PeerChanged& change) const;
  void callHost(const Writable& writable) const;

  const Host host_;
  const ck_transport_host_1* const table_;
  std::vector<Upcall> waiting_, delivered_;  // They are swapped, so both keep their capacity.
  Timer soon_;
};

}  // namespace clusterkit::tls_transport
