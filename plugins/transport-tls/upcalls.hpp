// What the host is to be told, kept in order until no call of the host is under way. Everything [loop].
#pragma once

#include <clusterkit/transport.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace clusterkit::tls_transport {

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
    std::optional<Error> why = {};  // nothing: all is well
  };
  struct Writable {
    std::uint64_t member;
    std::uint32_t lane;
  };
  using Upcall = std::variant<Received, PeerChanged, Writable>;

  explicit Upcalls(Host host);  // throws Error when the host takes none

  // Delivered by the next deliver(). News of a peer or of room come by themselves in the loop's next turn.
  void add(Upcall upcall);
  void deliver();

 private:
  void tell(Received& received) const;
  void tell(const PeerChanged& change) const;
  void tell(const Writable& writable) const;

  const Host host_;
  const ck_transport_host_1* const table_;
  std::vector<Upcall> waiting_, delivered_;  // two, so that both keep their capacity
  Timer soon_;
};

}  // namespace clusterkit::tls_transport
