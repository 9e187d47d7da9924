// Consul's user events. A client sends one to all nodes, or to those that its filters select. The state keeps
// the last kKeptUserEvents.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/persistent_map.hpp"
#include "cluster/fields/big_endian_key.hpp"
#include "cluster/fields/record_fields.hpp"
#include "clusterkit/types.hpp"

namespace clusterkit {

struct ApplyStep;
struct Outcome;

inline constexpr std::size_t kKeptUserEvents = 256;
// The limit for the id, the name, the payload and the filters together.
inline constexpr std::size_t kMaxUserEventBytes = 4096;

struct UserEvent {
  std::string id;
  std::string name;
  std::string payload = {};
  // The filters are regular expressions. An empty filter matches everything.
  std::string nodeFilter = {}, serviceFilter = {}, tagFilter = {};
  LogIndex firedAt = {};
};

struct FireUserEvent {
  static constexpr std::string_view name = "fire_user_event";
  static constexpr std::uint32_t since = 2;
  UserEvent event;
};
Outcome applyBody(ApplyStep& step, const FireUserEvent& command);

inline std::size_t bytesOf(const UserEvent& event) {
  return event.id.size() + event.name.size() + event.payload.size() + event.nodeFilter.size() +
         event.serviceFilter.size() + event.tagFilter.size();
}

inline std::string keyOf(const UserEvent& event) { return std::string(BigEndianKey(event.firedAt)); }
inline bool fits(const PersistentMap<UserEvent>::Entry& event) {
  return !event.value.name.empty() && bytesOf(event.value) <= kMaxUserEventBytes;
}

namespace fields {

auto tableOf(Type<UserEvent>)
    -> Table<Data<1, &UserEvent::id>, Data<2, &UserEvent::name>, Data<3, &UserEvent::payload>,
             Data<4, &UserEvent::nodeFilter>, Data<5, &UserEvent::serviceFilter>,
             Data<6, &UserEvent::tagFilter>, Varint<7, &UserEvent::firedAt>>;
auto tableOf(Type<FireUserEvent>) -> Table<Message<1, &FireUserEvent::event>>;

}  // namespace fields
}  // namespace clusterkit
