#include "shared_data.hpp"

#include <Poco/JSON/Parser.h>

#include <iostream>
#include <sstream>
#include <thread>

using namespace std::chrono_literals;
using clusterkit::DataValue;
using Poco::JSON::Object;

namespace {

constexpr auto kTimeout = 10s;  // for a cluster without a leader

std::string textOf(const Object& object) {
  std::ostringstream out;
  object.stringify(out);
  return out.str();
}

// Anybody may write the values by PUT /v1/kv, so they may hold anything.
Object::Ptr parseObject(const std::string& key, const std::string& json) try {
  return Poco::JSON::Parser().parse(json).extract<Object::Ptr>();
} catch (const Poco::Exception&) {
  throw std::runtime_error("the value " + key + " holds '" + json + "'; allowed: a JSON object");
}

}  // namespace

SharedData::SharedData(clusterkit::Node& node) : node_(node) {
  node_.onDataChange([this](const clusterkit::DataChangedEvent& event) { follow(event); });
}

void SharedData::addDefaults() {
  const std::map<std::string, std::string> defaults = {
      {kFlags, R"({"beta_feature":false,"dark_mode":true,"new_ui":true})"},
      {kConfig, R"({"api_version":"v2","max_connections":100,"timeout_seconds":30})"},
      {kCounter, R"({"request_count":0})"}};
  for (const auto& [key, json] : defaults)
    update(key, [&, name = key, text = json](Object& present) {
      if (present.size() > 0) return false;
      present = *parseObject(name, text);
      return true;
    });
}

std::uint64_t SharedData::setFlag(const std::string& name, bool on) {
  return update(kFlags, [&](Object& flags) {
    flags.set(name, on);
    return true;
  });
}

std::uint64_t SharedData::setConfig(const std::string& name, const Poco::Dynamic::Var& setting) {
  return update(kConfig, [&](Object& config) {
    config.set(name, setting);
    return true;
  });
}

// Each client's last number is stored in the same value as the total, so both change atomically.
std::uint64_t SharedData::count(const std::string& who, std::uint64_t number) {
  return update(kCounter, [&](Object& counter) {
    Object::Ptr last = counter.getObject("last");
    if (last.isNull()) last = new Object;
    if (number <= last->optValue<std::uint64_t>(who, 0)) return false;
    last->set(who, number);
    counter.set("last", last);
    counter.set("request_count", counter.optValue<std::uint64_t>("request_count", 0) + 1);
    return true;
  });
}

// Reads the value, changes it, and writes it back only if nobody else was faster; else the same with theirs.
std::uint64_t SharedData::update(const std::string& key, const Change& change) {
  const auto end = std::chrono::steady_clock::now() + kTimeout;
  for (;;) {
    const DataValue now = node_.getLocalData(key).value_or(DataValue{"{}", 0});
    Object::Ptr object = parseObject(key, now.bytes);
    try {
      if (!change(*object)) return now.version;
      const clusterkit::DataChange done = node_.setDataIf(key, textOf(*object), now.version);
      if (done.applied) return done.version;
    } catch (const clusterkit::NodeError&) {
      // There is briefly no leader, or the write's outcome is unknown. The next round reads the value again.
      if (stopping_ || std::chrono::steady_clock::now() > end) throw;
      std::this_thread::sleep_for(20ms);
    }
  }
}

// On the thread of the node's hooks.
void SharedData::follow(const clusterkit::DataChangedEvent& event) {
  const std::chrono::duration<double, std::milli> after = std::chrono::system_clock::now() - event.time;
  {
    const std::lock_guard lock(mutex_);
    lastEvents_[event.key] = {event.version, after.count()};
  }
  if (event.key == kCounter) return;  // too many lines
  const std::string value = node_.getLocalData(event.key).value_or(DataValue{"deleted", 0}).bytes;
  std::cout << event.key << " is now " << value << std::endl;
}

std::string SharedData::asJson() const {
  Object all;
  for (const char* key : {kFlags, kConfig, kCounter}) {
    const DataValue now = node_.getLocalData(key).value_or(DataValue{"{}", 0});
    Object one;
    one.set("value", parseObject(key, now.bytes));
    one.set("version", now.version);
    const std::lock_guard lock(mutex_);
    const auto last = lastEvents_.find(key);
    if (last != lastEvents_.end()) {
      one.set("told_version", last->second.version);
      one.set("told_after_ms", last->second.afterMs);
    }
    all.set(key, one);
  }
  return textOf(all);
}
