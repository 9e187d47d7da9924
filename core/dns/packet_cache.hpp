// Answers that were sent, for the next client with the same question. Most clients ask again and again, and the answer
// for a large service takes far longer to make than to send. Pure; one thread.
#pragma once

#include <clusterkit/types.hpp>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

namespace clusterkit::dns {

class PacketCache {
 public:
  static constexpr std::size_t kCapacity = std::size_t{4} * 1024 * 1024;  // then it begins anew

  // What `make` gives, or gave for the same bytes by the same protocol, with the id of this question. `changedAt`: of the
  // zone, read before `make` reads the zone.
  std::optional<std::string> answer(std::string_view question, bool udp, LogIndex changedAt,
                                    const std::function<std::optional<std::string>()>& make);

 private:
  void clear();

  std::unordered_map<std::string, std::string> answers_;
  std::size_t bytes_ = 0;
  LogIndex changedAt_;
};

}  // namespace clusterkit::dns
