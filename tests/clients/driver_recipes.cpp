#include "driver_recipes.hpp"

#include <Poco/JSON/Array.h>

#include <algorithm>
#include <set>

namespace {

using Poco::Dynamic::Var;
using Poco::JSON::Object;
using std::chrono::milliseconds;

Object objectOf(std::initializer_list<std::pair<std::string, Var>> fields) {
  Object response;
  for (const auto& [name, value] : fields) response.set(name, value);
  return response;
}

Object done() { return objectOf({{"ok", true}}); }

std::string textIn(const Object& request, const std::string& name) {
  return request.optValue<std::string>(name, "");
}

clusterkit::Duration timeIn(const Object& request, const std::string& name,
                            clusterkit::Duration otherwise = {}) {
  return request.has(name) ? milliseconds(request.getValue<std::int64_t>(name)) : otherwise;
}

Object describe(const std::optional<clusterkit::Leader>& leader) {
  if (!leader) return objectOf({{"lock", Var()}, {"value", Var()}});
  return objectOf({{"lock", leader->index.value}, {"value", leader->value}});
}

}  // namespace

clusterkit::NewService parseNewService(const Object& request) {
  return {.name = textIn(request, "service"),
          .id = textIn(request, "id"),
          .address = textIn(request, "address"),
          .port = request.getValue<std::uint16_t>("port")};
}

DriverRecipes::DriverRecipes(std::vector<std::string> addresses, clusterkit::ClientOptions options)
    : addresses_(std::move(addresses)), options_(std::move(options)), client_(addresses_, options_) {}

Object DriverRecipes::answerTo(const Object& request) {
  using Self = DriverRecipes;
  static const std::map<std::string, Object (Self::*)(const Object&)> calls = {
      {"register", &Self::add},  {"health", &Self::health},   {"deregister", &Self::deregister},
      {"track", &Self::track},   {"tracked", &Self::tracked}, {"campaign", &Self::campaign},
      {"leads", &Self::leads},   {"resign", &Self::resign},   {"fenced", &Self::fenced},
      {"leader", &Self::leader}, {"observe", &Self::observe}, {"observed", &Self::observed}};
  return (this->*calls.at(textIn(request, "do")))(request);
}

Object DriverRecipes::add(const Object& request) {
  using clusterkit::ServiceStatus;
  const clusterkit::NewService service = parseNewService(request);
  clusterkit::RegistrationOptions options;
  options.ttl = timeIn(request, "ttl_ms", options.ttl);
  options.deregisterAfter = timeIn(request, "deregister_after_ms");
  options.clusterWide = request.optValue("cluster_wide", false);
  options.health = [this] {
    return clusterkit::ServiceHealth{healthy_ ? ServiceStatus::Passing : ServiceStatus::Critical};
  };
  auto& registration = registrations_[service.id.empty() ? service.name : service.id];
  registration.reset();
  registration = std::make_unique<clusterkit::Registration>(addresses_, service, options, options_);
  return done();
}

Object DriverRecipes::health(const Object& request) {
  healthy_ = request.getValue<bool>("well");
  return done();
}

Object DriverRecipes::deregister(const Object& request) {
  if (const auto& registration = registrations_.at(textIn(request, "id"))) registration->close();
  return done();
}

Object DriverRecipes::track(const Object& request) {
  watch_ = std::make_unique<clusterkit::ServiceWatch>(addresses_, textIn(request, "service"),
                                                      std::vector<std::string>(), options_);
  returned_ = watch_->instances();
  return done();
}

Object DriverRecipes::tracked(const Object& request) {
  watch_->waitForChange(returned_, timeIn(request, "wait_ms"));
  returned_ = watch_->instances();
  std::multiset<std::string> sorted;
  for (const clusterkit::Service& one : *returned_) sorted.insert(one.id + ":" + std::to_string(one.port));
  Poco::JSON::Array::Ptr found = new Poco::JSON::Array;
  for (const std::string& one : sorted) found->add(one);
  const std::int64_t age = std::min<std::int64_t>(watch_->age() / milliseconds(1), 1'000'000'000);
  return objectOf({{"found", found}, {"age_ms", age}});
}

Object DriverRecipes::campaign(const Object& request) {
  const std::string key = textIn(request, "key");
  clusterkit::LockOptions options;
  options.ttl = timeIn(request, "ttl_ms", options.ttl);
  election_ = &elections_.try_emplace(key, addresses_, key, options, options_).first->second;
  if (!election_->campaign(textIn(request, "value"), timeIn(request, "wait_ms")))
    return objectOf({{"lock", Var()}});
  fence_ = election_->fence();
  return objectOf({{"lock", election_->index().value}});
}

Object DriverRecipes::leads(const Object&) {
  return objectOf({{"leads", election_ != nullptr && election_->leads()}});
}

Object DriverRecipes::resign(const Object&) {
  if (election_ != nullptr) election_->resign();
  return done();
}

Object DriverRecipes::fenced(const Object& request) {
  return objectOf(
      {{"version", client_.setDataFenced(textIn(request, "key"), textIn(request, "value"), fence_).version}});
}

Object DriverRecipes::leader(const Object& request) {
  return describe(clusterkit::Election(addresses_, textIn(request, "key"), {}, options_).leader());
}

Object DriverRecipes::observe(const Object& request) {
  observer_ = clusterkit::Election(addresses_, textIn(request, "key"), {}, options_).observe();
  return done();
}

Object DriverRecipes::observed(const Object& request) {
  const auto state = observer_.value().next(timeIn(request, "wait_ms"));
  return state ? describe(state->leader) : objectOf({{"timeout", true}});
}
