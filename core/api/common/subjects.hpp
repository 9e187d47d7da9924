// The subjects of the cluster's state that polls and streams wait for (http/server/interest.hpp). StateFeed
// announces their changes. Rare changes, such as those of tokens or the leader, wake all waiters and need no
// subject. The functions are pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/text.hpp"
#include "http/server/interest.hpp"

namespace clusterkit::http {

// The topic is the first character of a subject. The comments say which name follows it.
enum class Topic : char {
  Value = 'v',        // the key
  Event = 'e',        // see eventTypeSubject()
  Session = 's',      // the id of a session that has a session_change event
  Service = 'i',      // see serviceSubject()
  Group = 'g',        // the name of the group
  Worker = 'w',       // workerKey()
  ConsulValue = 'c',  // the key
  Map = 'M',          // none; the nodes or the owners of partitions
  Catalog = 'C',      // none; any service or check
  ServiceList = 'L',  // none; ServiceIndex::listedAt
  SessionList = 'S',  // none; any session begins or ends
  Queries = 'Q',      // none; any prepared query
  UserEvents = 'U',   // none; Consul's user events
  Constant = '0',     // none; it never changes
};

inline std::string subjectOf(Topic topic, std::string_view name = {}) {
  return std::string(1, static_cast<char>(topic)).append(name);
}

// `type` is the position in eventTypes().
inline std::string eventTypeSubject(std::size_t type) {
  return subjectOf(Topic::Event).append(1, static_cast<char>(type));
}

// Stands for changedAt() of an existing service, and for the loss of its last instance. All spellings share
// one subject, because Consul's clients ignore case.
inline std::string serviceSubject(std::string_view name) { return subjectOf(Topic::Service, lowered(name)); }

}  // namespace clusterkit::http
