// An event as plugins see it, together with the memory it points into.
#pragma once

#include <clusterkit/sink.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "clusterkit/types.hpp"

namespace clusterkit {

// All that a plugin is told of one delivery.
struct FlatEvent {
  std::uint64_t seq = 0, index = 0, epoch = 0;
  std::string id;  // 16 bytes
  std::string type, subject, json;
  std::int64_t wallNs = 0;
  std::uint32_t attempt = 0;
  MonotonicTime deadline{};
};

class AbiEvent {
 public:
  explicit AbiEvent(FlatEvent event)
      : event_(std::move(event)),
        raw_{sizeof(ck_event),
             event_.attempt,
             event_.seq,
             event_.index,
             event_.epoch,
             {},
             event_.type.c_str(),
             event_.subject.c_str(),
             event_.wallNs,
             {reinterpret_cast<const std::uint8_t*>(event_.json.data()), event_.json.size()},
             static_cast<std::uint64_t>(event_.deadline.time_since_epoch().count())} {
    std::copy_n(event_.id.begin(), std::min(event_.id.size(), sizeof raw_.id), raw_.id);
  }
  AbiEvent(const AbiEvent&) = delete;
  AbiEvent& operator=(const AbiEvent&) = delete;

  const ck_event& raw() const { return raw_; }

 private:
  const FlatEvent event_;
  ck_event raw_;
};

}  // namespace clusterkit
