// Finds the subjects (subjects.hpp) that a publication of the state has changed. The time for that follows
// the size of the change, and does not depend on the number of waiters.
#pragma once

#include <memory>

#include "facade/cluster.hpp"
#include "http/server/http_server.hpp"
#include "http/server/interest.hpp"

namespace clusterkit::http {

// Call next() from a listener of StateReader::onChanges(), so that it sees every publication. The arguments
// of the constructor must outlive the last such call.
class StateFeed final : public ChangeFeed {
 public:
  StateFeed(const facade::StateReader& reader, const facade::LocalNode& local);
  ~StateFeed() override;

  Changes next() override;
  void forget() override;

 private:
  struct Seen;

  const facade::StateReader& reader_;
  const facade::LocalNode& local_;
  std::unique_ptr<const Seen> seen_;
  WallTime nextExpiry_;  // The next secret of a token expires at this time.
};

// Makes the changes of `cluster` wake the polls and streams of `server` that they concern.
void wakeOnChanges(const facade::Cluster& cluster, const HttpServer& server);

}  // namespace clusterkit::http
