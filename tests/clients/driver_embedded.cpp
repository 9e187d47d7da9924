// The embedded node as a program that the shard stories can drive. README.md has its protocol.
#include <Poco/JSON/Array.h>
#include <Poco/JSON/Object.h>
#include <Poco/JSON/Parser.h>

#include <chrono>
#include <clusterkit/node.hpp>
#include <fstream>
#include <iostream>
#include <memory>
#include <thread>

namespace {

using Poco::JSON::Array;
using Poco::JSON::Object;

// The line is written at once, because other threads and programs append to the same file.
void appendLine(const std::string& path, const std::string& line) {
  std::ofstream file(path, std::ios::app);
  file.exceptions(std::ios::failbit | std::ios::badbit);
  file << line + "\n" << std::flush;
}

// A Script makes the callbacks record their calls in the journal, and follow the story's rules.
struct Script {
  std::string node, journal, rules;

  void record(const std::string& event, const std::string& subject) const {
    appendLine(journal, node + " " + event + " " + subject);
  }

  std::string ruleFor(const std::string& callback, const std::string& partition) const {
    std::ifstream file(rules);
    const auto all = Poco::JSON::Parser().parse(file).extract<Object::Ptr>();
    return all->optValue(callback + " " + partition, all->optValue<std::string>(callback, ""));
  }

  void call(const std::string& callback, const std::string& partition, const std::string& source,
            const std::stop_token& stop) const {
    const std::string subject = callback + " " + partition + " " + source;
    record("began", subject);
    for (bool isCanceled = false;; std::this_thread::sleep_for(std::chrono::milliseconds(10))) {
      if (!isCanceled && stop.stop_requested()) {
        isCanceled = true;
        record("canceled", subject);
      }
      const std::string rule = ruleFor(callback, partition);
      if (rule == "hold" || (rule == "block" && !isCanceled)) continue;
      record(rule == "fail" ? "failed" : "succeeded", subject);
      if (rule == "fail") throw std::runtime_error("the disk is full");
      return;
    }
  }
};

class EmbeddedDriver {
 public:
  Object answerTo(const Object& request) {
    const auto action = request.getValue<std::string>("do");
    try {
      if (action == "shard_route") return route(request);
      if (action == "shard")
        start(request);
      else if (action == "wait_ready")
        return Object().set("ready", node_->waitReady(std::chrono::seconds(20)));
      else if (action == "confirm")
        node_->confirm(kept_);
      else if (action == "close_shard")
        node_->stop();
      else if (action != "quit")
        throw std::invalid_argument("the request " + action + " is not understood");
      return Object().set("ok", true);
    } catch (const clusterkit::NodeError& error) {
      // NodeError has no code. A route that fails is the error for which no daemon would exit.
      return Object()
          .set("error", error.exitCode() == 0 ? "no_route" : "invalid")
          .set("message", std::string(error.what()));
    }
  }

 private:
  void start(const Object& request) {
    const auto text = [&](const char* name) { return request.getValue<std::string>(name); };
    const Script script{text("id"), text("journal"), text("rules")};
    clusterkit::NodeOptions options{.nodeId = script.node,
                                    .httpListen = request.getArray("addresses")->getElement<std::string>(0)};
    options.pluginPath = {CLUSTERKIT_PLUGINS};
    for (const auto& [key, value] : *request.getObject("settings")) options.settings[key] = value.toString();
    options.log = [path = text("log")](std::string_view, std::string_view line) {
      appendLine(path, std::string(line));
    };
    options.hooks.onNodeJoin = [script](const auto& event) { script.record("joined", event.node); };
    node_ = std::make_unique<clusterkit::Node>(options);
    node_->shard({.service = text("service"),
                  .merge = [script](const auto& partition, const auto& source,
                                    const auto& stop) { script.call("merge", partition, source, stop); },
                  .drop = [script](const auto& partition,
                                   const auto& stop) { script.call("drop", partition, "", stop); }});
    node_->start();
  }

  Object route(const Object& request) {
    const clusterkit::KeyRoute route = node_->route(request.getValue<std::string>("key"));
    if (request.optValue("keep", false)) kept_ = route;
    Array::Ptr replicas = new Array;
    for (const std::string& replica : route.replicas) replicas->add(replica);
    return Object()
        .set("partition", route.partition)
        .set("epoch", route.epoch.value)
        .set("is_local", route.isLocal)
        .set("primary", route.primary)
        .set("replicas", replicas);
  }

  std::unique_ptr<clusterkit::Node> node_;
  clusterkit::KeyRoute kept_;
};

}  // namespace

int main() try {
  EmbeddedDriver driver;
  for (std::string line; std::getline(std::cin, line);) {
    const auto request = Poco::JSON::Parser().parse(line).extract<Object::Ptr>();
    driver.answerTo(*request).stringify(std::cout);
    std::cout << std::endl;
    if (request->getValue<std::string>("do") == "quit") break;
  }
} catch (const std::exception& error) {
  std::cerr << error.what() << "\n";
  return 1;
}
