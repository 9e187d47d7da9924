// The C++ client as a program that stories can drive: README.md has its protocol.
#include <Poco/JSON/Array.h>
#include <Poco/JSON/Object.h>
#include <Poco/JSON/Parser.h>

#include <algorithm>
#include <clusterkit/client.hpp>
#include <clusterkit/ephemeral_session.hpp>
#include <clusterkit/group_router.hpp>
#include <clusterkit/lock.hpp>
#include <clusterkit/services.hpp>
#include <clusterkit/watch.hpp>
#include <clusterkit/worker.hpp>
#include <functional>
#include <iostream>
#include <map>
#include <mutex>
#include <optional>
#include <set>

#include "driver_recipes.hpp"

namespace {

using clusterkit::ClientError;
using Poco::JSON::Array;
using Poco::JSON::Object;

template <class Range, class Name>
Array::Ptr listOf(const Range& range, const Name& name) {
  Array::Ptr list = new Array;
  for (const auto& element : range) list->add(std::invoke(name, element));
  return list;
}

std::vector<std::string> texts(const Object& request, const std::string& name) {
  std::vector<std::string> all;
  if (const Array::Ptr list = request.getArray(name))
    for (const auto& text : *list) all.push_back(text.toString());
  return all;
}

std::vector<Object::Ptr> objects(const Object& request, const std::string& name) {
  std::vector<Object::Ptr> all;
  if (const Array::Ptr list = request.getArray(name))
    for (unsigned i = 0; i < list->size(); ++i) all.push_back(list->getObject(i));
  return all;
}

std::optional<clusterkit::Duration> parseTtl(const Object& request) {
  if (!request.has("ttl_ms")) return std::nullopt;
  return std::chrono::milliseconds(request.getValue<std::int64_t>("ttl_ms"));
}

void addCondition(clusterkit::Transaction& transaction, const Object& one) {
  const auto text = [&](const char* name) { return one.getValue<std::string>(name); };
  const auto number = [&](const char* name) { return one.getValue<std::uint64_t>(name); };
  if (one.has("lock")) transaction.ifHeld({"", text("lock"), number("lock_index")});
  if (one.has("group")) transaction.ifHeld({text("group"), text("partition"), number("epoch")});
  if (one.has("version")) transaction.ifVersion(text("key"), number("version"));
  if (one.has("exists"))
    one.getValue<bool>("exists") ? transaction.ifExists(text("key")) : transaction.ifAbsent(text("key"));
}

void addOperation(clusterkit::Transaction& transaction, const Object& one) {
  const auto text = [&](const char* name) { return one.getValue<std::string>(name); };
  if (one.has("put")) transaction.put(text("put"), text("value"), parseTtl(one));
  if (one.has("delete")) transaction.remove(text("delete"));
  if (one.has("delete_prefix")) transaction.removePrefix(text("delete_prefix"));
  if (one.has("get")) transaction.get(text("get"));
}

Object resultOf(const Object& operation, const clusterkit::TransactionResult::Operation& result) {
  Object json;
  if (operation.has("put") || operation.has("get"))
    json.set("version", result.version);
  else
    json.set("deleted", result.deleted);
  if (operation.has("get"))
    json.set("value", result.bytes ? Poco::Dynamic::Var(*result.bytes) : Poco::Dynamic::Var());
  return json;
}

const std::set<std::string> kChanges = {"set",    "delete", "delete_prefix", "transact", "offer",
                                        "report", "keep",   "register",      "fenced"};

class Driver {
 public:
  Object answerTo(const Object& request) {
    const auto what = request.getValue<std::string>("do");
    try {
      if (!calls().contains(what)) return recipes_->answerTo(request);
      return (this->*calls().at(what))(request);
    } catch (const ClientError& error) {
      const bool changes = kChanges.contains(what);
      const std::string applied = error.applied() == clusterkit::Applied::No ? "not_applied" : "unknown";
      Object response = refused(error.code(), changes ? applied : "n/a", error.what());
      if (const auto condition = error.condition()) response.set("condition", *condition);
      return response;
    }
  }

 private:
  using Call = Object (Driver::*)(const Object&);
  static const std::map<std::string, Call>& calls() {
    static const std::map<std::string, Call> all = {{"connect", &Driver::connect},
                                                    {"set", &Driver::set},
                                                    {"get", &Driver::get},
                                                    {"delete", &Driver::remove},
                                                    {"list", &Driver::list},
                                                    {"owners", &Driver::owners},
                                                    {"lookup", &Driver::lookup},
                                                    {"stale", &Driver::stale},
                                                    {"nodes", &Driver::nodes},
                                                    {"follow", &Driver::follow},
                                                    {"next", &Driver::next},
                                                    {"offer", &Driver::offer},
                                                    {"report", &Driver::report},
                                                    {"find", &Driver::find},
                                                    {"withdraw", &Driver::withdraw},
                                                    {"lock", &Driver::lock},
                                                    {"held", &Driver::held},
                                                    {"release", &Driver::release},
                                                    {"values", &Driver::values},
                                                    {"delete_prefix", &Driver::deletePrefix},
                                                    {"transact", &Driver::transact},
                                                    {"watch", &Driver::watch},
                                                    {"change", &Driver::change},
                                                    {"work", &Driver::work},
                                                    {"grants", &Driver::grants},
                                                    {"route", &Driver::route},
                                                    {"cursor", &Driver::cursor},
                                                    {"keep", &Driver::keep},
                                                    {"end_session", &Driver::endSession},
                                                    {"quit", &Driver::quit}};
    return all;
  }

  static Object with(const std::string& name, const Poco::Dynamic::Var& value) {
    Object response;
    response.set(name, value);
    return response;
  }
  static Object refused(const std::string& code, const std::string& outcome, const std::string& message) {
    Object response = with("error", code);
    response.set("outcome", outcome);
    response.set("message", message);
    return response;
  }
  static Object conflict(const clusterkit::DataChange& change) {
    return refused("version_conflict", "not_applied",
                   "the value has version " + std::to_string(change.version));
  }

  Object connect(const Object& request) {
    addresses_ = texts(request, "addresses");
    const auto given = [&](const char* name) { return request.optValue<std::string>(name, ""); };
    options_ = {.timeout = std::chrono::milliseconds(request.optValue("timeout_ms", 10'000)),
                .token = given("token"),
                .tokenFile = given("token_file"),
                .authorities = given("authorities"),
                .certificate = given("certificate"),
                .key = given("key"),
                .clusterId = given("cluster_id"),
                .followMembers = request.optValue("follow_members", false),
                .maxAge = std::chrono::milliseconds(request.optValue("max_age_ms", 0)),
                .allowStalePrimary = request.optValue("allow_stale_primary", false)};
    if (request.has("max_age_ms"))
      options_.onStale = [this](bool isStale) {
        const std::lock_guard guard(mutex_);
        staleCalls_.add(isStale);
      };
    client_ = std::make_unique<clusterkit::Client>(addresses_, options_);
    services_ = std::make_unique<clusterkit::Services>(addresses_, options_);
    recipes_ = std::make_unique<DriverRecipes>(addresses_, options_);
    return with("ok", true);
  }
  Object set(const Object& request) {
    const auto key = request.getValue<std::string>("key"), value = request.getValue<std::string>("value");
    if (const auto ttl = parseTtl(request)) return with("version", client_->setDataFor(key, value, *ttl));
    if (!request.has("cas")) return with("version", client_->setData(key, value));
    const auto change = client_->setDataIf(key, value, request.getValue<std::uint64_t>("cas"));
    return change.applied ? with("version", change.version) : conflict(change);
  }
  Object get(const Object& request) {
    const auto key = request.getValue<std::string>("key");
    const auto value = request.optValue("local", false) ? client_->getLocalData(key) : client_->getData(key);
    if (!value) return with("value", {});
    Object response = with("value", value->bytes);
    response.set("version", value->version);
    return response;
  }
  Object remove(const Object& request) {
    const auto key = request.getValue<std::string>("key");
    if (!request.has("cas")) return with("deleted", client_->deleteData(key));
    const auto change = client_->deleteDataIf(key, request.getValue<std::uint64_t>("cas"));
    return change.applied || change.version == 0 ? with("deleted", change.applied) : conflict(change);
  }
  Object list(const Object& request) {
    return with("keys", listOf(client_->listData(request.getValue<std::string>("prefix")),
                               &clusterkit::DataEntry::key));
  }
  Object values(const Object& request) {
    Object values;
    for (const clusterkit::NamedValue& value : client_->listValues(request.getValue<std::string>("prefix")))
      values.set(value.key, value.bytes);
    return with("values", values);
  }
  Object deletePrefix(const Object& request) {
    return with("deleted", client_->deletePrefix(request.getValue<std::string>("prefix")));
  }
  Object transact(const Object& request) {
    clusterkit::Transaction transaction;
    const std::vector<Object::Ptr> operations = objects(request, "then");
    for (const Object::Ptr& condition : objects(request, "if")) addCondition(transaction, *condition);
    for (const Object::Ptr& operation : operations) addOperation(transaction, *operation);
    const clusterkit::TransactionResult result = client_->transact(transaction);
    if (!result.applied)
      throw ClientError("version_conflict", "a condition has failed", clusterkit::Applied::No,
                        result.failedCondition);
    Array::Ptr results = new Array;
    for (std::size_t i = 0; i < result.results.size(); ++i)
      results->add(resultOf(*operations.at(i), result.results[i]));
    Object response = with("index", result.index.value);
    response.set("results", results);
    return response;
  }
  Object watch(const Object& request) {
    using clusterkit::Watch;
    const auto from = request.optValue<std::string>("cursor", "");
    watch_ = std::make_unique<Watch>(
        request.has("key")
            ? Watch::ofKey(addresses_, request.getValue<std::string>("key"), options_, from)
            : Watch::ofPrefix(addresses_, request.getValue<std::string>("prefix"), options_, from));
    return with("ok", true);
  }
  Object change(const Object& request) {
    using Kind = clusterkit::WatchedChange::Kind;
    static const std::map<Kind, std::string> words = {{Kind::Reset, "reset"},
                                                      {Kind::Present, "present"},
                                                      {Kind::Synced, "synced"},
                                                      {Kind::Set, "set"},
                                                      {Kind::Deleted, "deleted"}};
    const auto change = watch_->next(std::chrono::milliseconds(request.getValue<std::int64_t>("wait_ms")));
    if (!change) return with("change", {});
    cursor_ = change->cursor;
    Object response = with("change", words.at(change->kind));
    if (change->key.empty()) return response;
    response.set("key", change->key);
    response.set("version", change->version);
    if (change->kind != Kind::Deleted) response.set("value", change->bytes);
    if (change->expired) response.set("expired", true);
    return response;
  }
  Object cursor(const Object&) { return with("cursor", cursor_); }
  Object keep(const Object& request) {
    if (!session_)
      session_ =
          std::make_unique<clusterkit::EphemeralSession>(addresses_, clusterkit::SessionOptions(), options_);
    return with("version",
                session_->set(request.getValue<std::string>("key"), request.getValue<std::string>("value")));
  }
  Object endSession(const Object&) {
    session_.reset();
    return with("ok", true);
  }

  Object owners(const Object& request) {
    const clusterkit::Partition partition = client_->getPartition(request.getValue<std::string>("key"));
    const auto primary = client_->getPrimary(partition);
    Object response = with("partition", partition.id);
    response.set("epoch", partition.epoch.value);
    response.set("primary", partition.primary);
    response.set("primary_address", primary ? primary->ip : "");
    response.set("replicas", listOf(partition.replicas, [](const std::string& id) { return id; }));
    return response;
  }
  Object lookup(const Object& request) {
    const clusterkit::KeyOwners found = client_->lookup(request.getValue<std::string>("key"));
    Object response = with("partition", found.partition);
    response.set("epoch", found.epoch.value);
    response.set("map_epoch", found.mapEpoch.value);
    response.set("cluster_id", found.clusterId);
    response.set("owners", listOf(found.owners, [](const clusterkit::KeyOwner& owner) {
                   Object one = with("node", owner.node);
                   one.set("address", owner.address);
                   one.set("in_sync", owner.inSync);
                   return one;
                 }));
    return response;
  }
  Object stale(const Object&) {
    const std::lock_guard guard(mutex_);
    return with("calls", staleCalls_);
  }
  Object nodes(const Object&) {
    return with("nodes", listOf(client_->getNodes(), &clusterkit::ClusterNode::id));
  }

  Object follow(const Object& request) {
    clusterkit::EventOptions options{.types = texts(request, "types")};
    if (request.has("since")) options.since = clusterkit::EventSeq(request.getValue<std::uint64_t>("since"));
    events_ = std::make_unique<clusterkit::EventReader>(addresses_, options, options_);
    return with("ok", true);
  }
  Object next(const Object& request) {
    const auto event = events_->next(std::chrono::milliseconds(request.getValue<std::int64_t>("wait_ms")));
    if (!event) return with("type", {});
    Object response = with("type", event->type);
    response.set("seq", event->seq.value);
    response.set("data", Poco::JSON::Parser().parse(event->json));
    return response;
  }
  Object lock(const Object& request) {
    const auto key = request.getValue<std::string>("key");
    clusterkit::LockOptions options;
    options.ttl = parseTtl(request).value_or(options.ttl);
    // The former object may still be retrying its release, which would end with it.
    if (lock_ && !lock_->held()) formerLocks_.push_back(std::move(lock_));
    lock_ = std::make_unique<clusterkit::Lock>(addresses_, key, options, options_);
    const std::chrono::milliseconds wait(request.getValue<std::int64_t>("wait_ms"));
    return lock_->acquire(wait) ? with("lock", lock_->index().value) : with("lock", {});
  }
  Object held(const Object&) { return with("held", lock_ && lock_->held()); }
  Object release(const Object&) {
    lock_->release();
    return with("ok", true);
  }
  Object offer(const Object& request) {
    clusterkit::NewService service = parseNewService(request);
    service.tags = texts(request, "tags");
    service.checks = {{.ttl = std::chrono::seconds(request.getValue<int>("ttl_s"))}};
    request.optValue("cluster_wide", false) ? services_->addClusterWide(service) : services_->add(service);
    return with("ok", true);
  }
  Object report(const Object& request) {
    const bool well = request.getValue<bool>("well");
    services_->report(request.getValue<std::string>("service"),
                      well ? clusterkit::ServiceStatus::Passing : clusterkit::ServiceStatus::Critical, "",
                      request.optValue<std::string>("id", ""));
    return with("ok", true);
  }
  Object find(const Object& request) {
    const auto found = services_->find(request.getValue<std::string>("service"), texts(request, "tags"));
    return with("found", listOf(found, [](const clusterkit::Service& service) {
                  return service.node + " " + service.address + ":" + std::to_string(service.port);
                }));
  }
  Object withdraw(const Object& request) {
    return with("removed", services_->remove(request.getValue<std::string>("service"),
                                             request.optValue<std::string>("id", "")));
  }

  Object work(const Object& request) {
    worker_ = std::make_unique<clusterkit::Worker>(
        addresses_, request.getValue<std::string>("group"),
        clusterkit::WorkerOptions{.id = request.getValue<std::string>("id")}, options_);
    return with("ok", true);
  }
  Object grants(const Object&) {
    return with("grants", listOf(worker_->grants(), [](const clusterkit::Grant& grant) {
                  return grant.partition + "/" + std::to_string(grant.partitionCount);
                }));
  }
  Object route(const Object& request) {
    if (!router_)
      router_ = std::make_unique<clusterkit::GroupRouter>(addresses_, request.getValue<std::string>("group"),
                                                          options_);
    const auto owner = router_->owner(request.getValue<std::string>("key"));
    return with("owner", owner ? owner->partition + " " + owner->worker : "");
  }

  Object quit(const Object&) { return with("ok", true); }

  std::mutex mutex_;  // It guards staleCalls_.
  Array staleCalls_;
  std::vector<std::string> addresses_;
  clusterkit::ClientOptions options_;
  std::unique_ptr<clusterkit::Client> client_;
  std::unique_ptr<clusterkit::Services> services_;
  std::unique_ptr<clusterkit::EventReader> events_;
  std::unique_ptr<clusterkit::Lock> lock_;
  std::vector<std::unique_ptr<clusterkit::Lock>> formerLocks_;
  std::unique_ptr<DriverRecipes> recipes_;
  std::unique_ptr<clusterkit::Watch> watch_;
  std::string cursor_;
  std::unique_ptr<clusterkit::EphemeralSession> session_;
  std::unique_ptr<clusterkit::Worker> worker_;
  std::unique_ptr<clusterkit::GroupRouter> router_;
};

}  // namespace

int main() {
  Driver driver;
  for (std::string line; std::getline(std::cin, line);) {
    const auto request = Poco::JSON::Parser().parse(line).extract<Object::Ptr>();
    driver.answerTo(*request).stringify(std::cout);
    std::cout << std::endl;
    if (request->getValue<std::string>("do") == "quit") break;
  }
}
