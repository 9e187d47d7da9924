// The C++ driver's requests for registrations, watched lists and elections. README.md has the protocol.
#pragma once

#include <Poco/JSON/Object.h>

#include <atomic>
#include <clusterkit/election.hpp>
#include <clusterkit/registration.hpp>
#include <clusterkit/service_watch.hpp>
#include <map>

// Reads the fields "service", "id", "address" and "port" of a request.
clusterkit::NewService parseNewService(const Poco::JSON::Object& request);

// DriverRecipes owns the objects that its requests create. One thread uses it.
class DriverRecipes {
 public:
  using Object = Poco::JSON::Object;

  DriverRecipes(std::vector<std::string> addresses, clusterkit::ClientOptions options);
  // Throws ClientError if the call fails, and std::out_of_range for an unknown request.
  Object answerTo(const Object& request);

 private:
  Object add(const Object& request);
  Object health(const Object& request);
  Object deregister(const Object& request);
  Object track(const Object& request);
  Object tracked(const Object& request);
  Object campaign(const Object& request);
  Object leads(const Object& request);
  Object resign(const Object& request);
  Object fenced(const Object& request);
  Object leader(const Object& request);
  Object observe(const Object& request);
  Object observed(const Object& request);

  const std::vector<std::string> addresses_;
  const clusterkit::ClientOptions options_;
  clusterkit::Client client_;
  std::atomic<bool> healthy_ = true;
  std::map<std::string, std::unique_ptr<clusterkit::Registration>> registrations_;
  std::unique_ptr<clusterkit::ServiceWatch> watch_;
  clusterkit::ServiceWatch::List returned_;
  std::map<std::string, clusterkit::Election> elections_;
  clusterkit::Election* election_ = nullptr;  // This is the election of the last campaign.
  clusterkit::WriteFence fence_;
  std::optional<clusterkit::LeaderObserver> observer_;
};
