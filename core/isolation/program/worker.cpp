#include "isolation/program/worker.hpp"

#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <exception>
#include <filesystem>
#include <fstream>
#include <future>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "events/plugin_sink.hpp"
#include "host/instance/current_plugin.hpp"
#include "host/instance/plugin_instance.hpp"
#include "host/loader/plugin_library.hpp"
#include "isolation/program/node_link.hpp"
#include "isolation/program/trial_run.hpp"
#include "options/options.hpp"
#include "runtime/thread_loop.hpp"
#include "runtime/workers.hpp"

namespace clusterkit::isolation {
namespace {

namespace fs = std::filesystem;

// Maps the plugin by its file name if it has one, so that a debugger can find it.
std::unique_ptr<PluginLibrary> mapGivenPlugin() {
  const fs::path given = "/proc/self/fd/" + std::to_string(kPluginFile);
  std::vector<std::uint8_t> bytes(fs::file_size(given));
  std::ifstream(given, std::ios::binary).read(reinterpret_cast<char*>(bytes.data()), std::ssize(bytes));
  PluginFile file;
  file.notes = readPluginNotes(bytes);
  std::error_code nameless;
  const fs::path named = fs::canonical(given, nameless);
  return mapPlugin(file, nameless ? given : named);
}

Reply::Option describeOption(const ck_option& row) {
  const auto orEmpty = [](const char* text) { return text != nullptr ? text : ""; };
  return {row.name,
          orEmpty(row.fallback),
          orEmpty(row.choices),
          row.help,
          row.type,
          row.flags,
          row.fallback != nullptr,
          row.min,
          row.max};
}

template <class Step>
auto replyTo(const Step& step) -> decltype(step()) {
  try {
    return step();
  } catch (const ConfigError& error) {
    return Reply{CK_INVALID, error.what(), true};
  } catch (const PluginError& error) {
    return Reply{
        .status = toAbi(error.status()), .text = error.what(), .whyNotCreated = error.whyNotCreated()};
  } catch (const std::exception& error) {
    return Reply{CK_INTERNAL, error.what()};
  }
}

// The thread that reads the channel is the plugin's control thread.
class Worker {
 public:
  void serve() {
    while (std::optional<Message> message = node_.receive()) {
      if (auto* event = std::get_if<Deliver>(&*message))
        deliver(std::move(*event));
      else if (auto* batch = std::get_if<DeliverBatch>(&*message))
        deliverBatch(std::move(*batch));
      else if (const auto* order = std::get_if<Stop>(&*message))
        return stop(order->deadline);
      else
        node_.send(replyTo([&] { return step(*message); }));
    }
    ::_exit(0);
  }

 private:
  Message step(const Message& message) {
    if (const auto* request = std::get_if<Load>(&message)) return load(*request);
    if (const auto* request = std::get_if<Create>(&message)) return create(*request);
    if (std::holds_alternative<Start>(message)) return start();
    if (const auto* request = std::get_if<Trial>(&message)) return trial(*request);
    sink_->probe();
    return Reply();
  }

  Reply load(const Load& request) {
    if (request.protocol != kProtocol)
      refuse("cannot be loaded: clusterkit-sink is of another version than the node; restart the node");
    library_ = mapGivenPlugin();
    component_ = library_->component(request.kind, request.id);
    if (component_ == nullptr) refuse("has lost its component");
    Reply reply;
    reply.pid = static_cast<std::uint64_t>(::getpid());
    for (const ck_option& row : optionRows(*component_)) reply.options.push_back(describeOption(row));
    return reply;
  }

  Reply create(const Create& request) {
    node_.setLogLevel(request.logLevel);
    ConfigSection section{"sink", request.sink, request.origin, {}};
    for (const Create::Value& value : request.values)
      section.values[value.key] = {value.text, value.origin, value.comment};
    OptionRules rules{request.baseFolder, request.dataDir, {}};
    for (const Text& key : request.hostKeys) rules.hostKeys.push_back(key.text);
    CheckedOptions& options = options_.emplace(section, optionRows(*component_), rules);
    for (const Create::Value& value : request.provided) options.provide(value.key, value.text);
    sink_ = makePluginSink(
        *component_, options.config(), {loop_.loop(), workers_, node_, node_, faults_, tokens_},
        [this](const Failure& why) { node_.send(Fatal{why.text}); }, request.concurrency);
    return {.maxBatch = sink_->maxBatch()};
  }

  TrialResult trial(const Trial& order) const {
    if (component_ == nullptr) refuse("is not loaded");
    std::map<std::string, OptionValue> values;
    for (const Trial::Option& option : order.options) {
      OptionValue& value = values[option.name] = {option.text, option.number, {}};
      for (const Text& item : option.items) value.items.push_back(item.text);
    }
    const CheckedOptions options(optionRows(*component_), values, order.instance, order.dataDir);
    const ck_config config = options.config();
    return runTrial({*component_, config}, order);
  }

  Reply start() {
    Reply reply;
    loop_.call([&] {
      reply = replyTo([this] {
        sink_->start();
        started_ = true;
        return Reply();
      });
    });
    return reply;
  }

  void deliver(Deliver order) {
    node_.setLogLevel(order.logLevel);
    loop_.loop().post([this, order = std::move(order)]() mutable {
      const std::uint64_t delivery = order.delivery;
      sink_->take(std::move(order), answerTo(delivery));
    });
  }

  void deliverBatch(DeliverBatch batch) {
    node_.setLogLevel(batch.events.at(0).logLevel);
    loop_.loop().post([this, events = std::move(batch.events)] {
      sink_->takeBatch({events.begin(), events.end()}, answerTo(events.front().delivery));
    });
  }

  SinkPort::Answered answerTo(std::uint64_t delivery) {
    return [this, delivery](const SinkAnswer& response) {
      node_.send(Answer{delivery, toAbi(response.status), response.text, response.retryAfter, response.done});
    };
  }

  void stop(MonotonicTime deadline) {
    if (started_) {
      std::promise<void> stopped;
      loop_.loop().post([&] { sink_->stop(deadline, [&stopped] { stopped.set_value(); }); });
      stopped.get_future().wait();
    }
    node_.send(Reply());
    loop_.stop();
    workers_.finish();
    sink_.reset();
  }

  NodeLink node_;
  RunningLoop loop_;
  ThreadWorkers workers_;
  PluginFaults faults_{node_, node_};
  TokenTable tokens_{loop_.loop(), faults_};
  std::unique_ptr<PluginLibrary> library_;
  const ck_component* component_ = nullptr;
  std::optional<CheckedOptions> options_;
  std::unique_ptr<PluginSink> sink_;
  bool started_ = false;
};

}  // namespace

// The worker is never destroyed: threads of the plugin may still use its parts.
void runWorker() {
  installCrashHandler();
  useCrashStack();
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  Worker worker;
  worker.serve();
  std::exit(0);
}

}  // namespace clusterkit::isolation
