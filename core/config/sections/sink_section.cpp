#include "config/sections/sink_section.hpp"

#include <algorithm>
#include <set>

#include "base/blanks.hpp"
#include "base/text.hpp"
#include "cluster/model/event.hpp"
#include "config/sections/keys.hpp"

namespace clusterkit {
namespace {

constexpr SectionKey<SinkSettings> kSinkKeys[] = {
    into<&SinkSettings::plugin>(
        reloadable(withoutBlanks(requiredOption("plugin", CK_TYPE_STRING, "Id of the sink plugin")))),
    reloadable(withoutBlanks(
        option("events", CK_TYPE_LIST, "", "Event types to deliver, such as node_join; empty: all"))),
    // This row takes any text, which may be meant for the plugin. See rulesWithSubjects().
    reloadable(withoutBlanks(option(
        "subjects", CK_TYPE_STRING, "",
        "Services and key prefixes whose events to deliver, such as service:web, key:config/; empty: all"))),
    reloadable(option("moves_data", CK_TYPE_BOOL, nullptr,
                      "Whether moves wait for a sink that names partition_change to copy the data; unset: "
                      "true, except in an upgraded cluster")),
    choiceOption("scope", "every|leader", "every", "Which nodes deliver: every node, or only the leader"),
    reloadable(choiceOption(
        "start", "new|oldest", "new",
        "Where a sink starts unless its name has a cursor: with new events, or at the oldest retained one")),
    into<&SinkSettings::rules, &SinkRules::delivery, &DeliveryRules::concurrency>(
        reloadable(option("concurrency", CK_TYPE_INT, "1",
                          "Concurrent deliveries; above 1, events are ordered per partition only", 1, 50))),
    into<&SinkSettings::rules, &SinkRules::timeout>(reloadable(
        option("timeout", CK_TYPE_DURATION, "30s", "Timeout of one delivery; a copy hook gets 2h by default",
               kMillisecond, 24 * kHour))),
    into<&SinkSettings::rules, &SinkRules::delivery, &DeliveryRules::maxAttempts>(reloadable(
        option("max_attempts", CK_TYPE_INT, "0",
               "Attempts before an event is dead-lettered or dropped; 0: no limit", 0, 1'000'000))),
    into<&SinkSettings::rules, &SinkRules::delivery, &DeliveryRules::backoff>(reloadable(
        option("backoff", CK_TYPE_DURATION, "1s",
               "Delay before the second attempt; doubles with each further attempt", kMillisecond, kHour))),
    into<&SinkSettings::rules, &SinkRules::delivery, &DeliveryRules::maxBackoff>(reloadable(option(
        "max_backoff", CK_TYPE_DURATION, "1m",
        "Maximum delay between attempts, unless the sink requests a longer one", kMillisecond, 24 * kHour))),
    into<&SinkSettings::rules, &SinkRules::deadLetter>(reloadable(option(
        "dead_letter", CK_TYPE_BOOL, "true", "Keep undeliverable events as dead letters, for redelivery"))),
    reloadable(choiceOption("isolation", "inline|process", "inline",
                            "Where the plugin runs: inside the node, or in a separate process whose crash "
                            "does not affect the node")),
    into<&SinkSettings::isolationMemory>(reloadable(
        option("isolation_memory", CK_TYPE_SIZE, "512MiB",
               "Memory above which an isolated sink's process is restarted; 0: no limit", 0, 1024 * kGiB))),
    into<&SinkSettings::isolationFiles>(reloadable(
        option("isolation_files", CK_TYPE_INT, "1024",
               "Open files and sockets above which an isolated sink's process is restarted; 0: no limit", 0,
               1'000'000))),
};

std::set<std::string, std::less<>> readEventTypes(const CheckedOptions& options) {
  std::vector<std::string_view> known(eventTypes().begin(), eventTypes().end());
  known.insert(known.end(), {kCopyCall, kDropCall, kOpenCall, kSinkStart, kQuorumLost, kQuorumRegained});
  std::set<std::string, std::less<>> types;
  for (const std::string& type : options.list("events")) {
    if (std::find(known.begin(), known.end(), type) == known.end()) {
      const std::vector<std::string> all(known.begin(), known.end());
      throw options.fault("events",
                          "has the unknown event type " + inQuotes(type) + "; allowed: " + joined(all));
    }
    types.insert(type);
  }
  return types;
}

std::size_t countCalls(const SinkRules& rules) {
  const auto& types = rules.delivery.types;
  return types.count(kCopyCall) + types.count(kDropCall) + types.count(kOpenCall);
}

void readCopyHook(const CheckedOptions& options, SinkSettings& sink) {
  SinkRules& rules = sink.rules;
  if (!rules.copies() || rules.delivery.types.size() > countCalls(rules))
    throw options.fault("events",
                        "is not possible in one sink; allowed: partition_copy, alone or with partition_drop "
                        "and partition_open");
  const std::pair<const char*, bool> unsupported[] = {{"scope", rules.scope != SinkScope::Every},
                                                      {"start", rules.start != SinkStart::New},
                                                      {"max_attempts", rules.delivery.maxAttempts != 0}};
  for (const auto& [key, isSet] : unsupported)
    if (isSet) throw options.fault(key, "does not apply to a sink with partition_copy; allowed: the default");
  // A copy may take long, and must not keep the others waiting. Other plugins may take one call at a time.
  if (!sink.section.values.contains("timeout")) rules.timeout = std::chrono::hours(2);
  if (!sink.section.values.contains("concurrency") && (sink.plugin == "script" || sink.plugin == "webhook"))
    rules.delivery.concurrency = 4;
}

SubjectFilter readSubjects(const CheckedOptions& options) {
  SubjectFilter subjects;
  for (const std::string& item : options.list("subjects")) {
    const auto fault = [&](const std::string& what) {
      return options.fault("subjects", "has the item " + inQuotes(item) + what);
    };
    if (withPlainSpaces(item).find_first_of(" \t\n\r\v\f") != std::string::npos)
      throw fault(" with a space; allowed: service:NAME or key:PREFIX, with commas between the items");
    if (item.contains(";service:") || item.contains(";key:"))
      throw fault(" with a semicolon; allowed: commas between the items");
    if (item.find('*') != std::string::npos)
      throw fault(
          ", but * is no wildcard here; allowed: service:NAME with a full name, or key:PREFIX without *");
    if (opensQuote(item.substr(item.find(':') + 1)))
      throw fault(" with quotes inside; allowed: service:NAME or key:PREFIX");
    if (!subjects.add(item))
      throw fault("; allowed: service:NAME or key:PREFIX, such as service:web, key:config/");
  }
  return subjects;
}

}  // namespace

bool pluginOwnsSubjects(const OptionRows& pluginRows) {
  return std::ranges::any_of(pluginRows,
                             [](const ck_option& row) { return std::string_view(row.name) == "subjects"; });
}

SectionSchema sinkSection() {
  return {"sink", true, SectionOwner::CorePlugin,
          "A hook sink, which receives cluster events. Add one named section per sink.", rowsOf(kSinkKeys)};
}

SinkSettings readSink(const CheckedOptions& options, const ConfigSection& section) {
  auto sink = readKeys(kSinkKeys, options);
  if (!isInstanceName(sink.plugin))
    throw options.fault("plugin", "is not a plugin id; allowed: [a-z0-9-]{1,32}");
  SinkRules& rules = sink.rules;
  rules.name = section.instance;
  rules.delivery.types = readEventTypes(options);
  if (rules.delivery.maxBackoff < rules.delivery.backoff)
    throw options.fault("max_backoff",
                        "is shorter than 'backoff', which is " + inQuotes(options.text("backoff")));
  rules.scope = options.text("scope") == "leader" ? SinkScope::Leader : SinkScope::Every;
  rules.start = options.text("start") == "oldest" ? SinkStart::Oldest : SinkStart::New;
  sink.isolation = options.text("isolation") == "process" ? SinkIsolation::Process : SinkIsolation::Inline;
  rules.isPresumedToMoveData = !options.has("moves_data");
  rules.ignoresPartitionChanges = !rules.isPresumedToMoveData && !options.flag("moves_data");
  rules.movesData = !rules.ignoresPartitionChanges && rules.delivery.types.contains("partition_change") &&
                    rules.scope == SinkScope::Every && sink.plugin != "file";
  sink.section = section;
  if (countCalls(rules) > 0) readCopyHook(options, sink);
  return sink;
}

SinkRules rulesWithSubjects(const SinkSettings& sink) {
  const CheckedOptions options(sink.section, {withoutBlanks(option("subjects", CK_TYPE_LIST, "", ""))},
                               {{}, {}, {}, UnknownKeys::Ignore});
  SinkRules rules = sink.rules;
  if (options.list("subjects").empty()) return rules;
  if (rules.copies())
    throw options.fault("subjects", "does not apply to a sink with partition_copy; allowed: the default");
  rules.delivery.subjects = readSubjects(options);
  const auto& named = sink.rules.delivery.types;
  for (const auto& types : {rules.delivery.subjects.serviceTypes(), rules.delivery.subjects.keyTypes()}) {
    // Moves wait for a sink by its types, so these must not include partition_change by default.
    if (named.empty())
      rules.delivery.types.insert(types.begin(), types.end());
    else if (!types.empty() &&
             std::ranges::none_of(types, [&](const auto& type) { return named.contains(type); }))
      throw options.fault("subjects", "selects events that 'events' leaves out; allowed: with " +
                                          types.front() + " in 'events', or without 'events'");
  }
  return rules;
}

void checkCopyHooks(const std::vector<SinkSettings>& sinks) {
  const SinkSettings* first = nullptr;
  for (const SinkSettings& sink : sinks) {
    if (!sink.rules.copies()) continue;
    if (first != nullptr)
      throw configFault(sink.section, "events", sink.section.values.at("events"),
                        "[sink." + first->rules.name + "] has partition_copy too; allowed: one such sink");
    first = &sink;
  }
}

}  // namespace clusterkit
