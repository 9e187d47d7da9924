#include "isolation/isolated_plugin.hpp"

#include <chrono>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "base/text.hpp"
#include "isolation/sink_process.hpp"

namespace clusterkit {
namespace {

constexpr Duration kLoadReplyTimeout = std::chrono::seconds(5);

}  // namespace

IsolatedPlugin::IsolatedPlugin(const ResolvedPlugin& found, ConfigSection section, OptionRules rules,
                               SinkLaunch launch)
    : note_(*found.component),
      section_(std::move(section)),
      rules_(std::move(rules)),
      launch_(std::move(launch)) {
  standIn_.size = sizeof standIn_;
  standIn_.flags = note_.flags;
  standIn_.kind = note_.kind.c_str();
  standIn_.id = note_.id.c_str();
  standIn_.summary = note_.summary.c_str();
  standIn_.version = note_.version.c_str();
  standIn_.option_size = sizeof(ck_option);
  try {
    askForOptions();
    optionRows(standIn_);
  } catch (const isolation::ProcessEnded&) {
    // The sink's own process will end in the same way, and the reason is reported then.
  } catch (const std::exception& error) {
    refuse("plugin " + oneLine(found.file->path.string()) + " " + error.what());
  }
}

void IsolatedPlugin::askForOptions() {
  isolation::SinkProcess process(launch_, [](std::string_view) {});
  process.send(loadRequest());
  auto message = process.receive(std::chrono::steady_clock::now() + kLoadReplyTimeout);
  auto* reply = message ? std::get_if<isolation::Reply>(&*message) : nullptr;
  if (reply == nullptr) return;
  if (reply->status != CK_OK) refuse(oneLine(reply->text));
  receivedOptions_ = std::move(reply->options);
  for (const isolation::Reply::Option& row : receivedOptions_)
    rows_.push_back({row.name.c_str(), row.type, row.flags, row.hasFallback ? row.fallback.c_str() : nullptr,
                     row.min, row.max, row.choices.empty() ? nullptr : row.choices.c_str(),
                     row.help.c_str()});
  rows_.push_back({});
  standIn_.options = rows_.data();
  knowsOptions_ = true;
}

CheckedOptions IsolatedPlugin::checkOptions() const {
  OptionRules rules = rules_;
  if (!knowsOptions_) rules.unknownKeys = UnknownKeys::Ignore;
  return CheckedOptions(section_, optionRows(standIn_), rules);
}

Duration IsolatedPlugin::grace() const {
  const CheckedOptions options = checkOptions();
  for (const ck_option& row : options.rows())
    if (std::string_view(row.name) == "kill_after" && row.type == CK_TYPE_DURATION)
      return options.duration(row.name);
  return {};
}

isolation::Create IsolatedPlugin::createRequest() const {
  isolation::Create create;
  create.sink = section_.instance;
  create.origin = section_.origin;
  for (const auto& [key, value] : section_.values)
    create.values.push_back({key, value.text, value.origin, value.comment});
  create.baseFolder = rules_.baseFolder;
  create.dataDir = rules_.dataDir;
  for (const std::string& key : rules_.hostKeys) create.hostKeys.push_back({key});
  return create;
}

}  // namespace clusterkit
