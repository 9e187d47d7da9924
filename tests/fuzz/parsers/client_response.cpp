// Gives each line of the input to the C++ client as a partition map, a group map and a page of events. The
// maps persist between lines, so a line can be a delta. Only JsonError may refuse a response.
#include "clients/cpp/client/event_page.hpp"
#include "clients/cpp/client/groups/group_map.hpp"
#include "clients/cpp/client/topology.hpp"
#include "fuzz/input.hpp"
#include "fuzz/require.hpp"

namespace clusterkit {
namespace {

using fuzz::require;

void followMap(Topology& known, const http::ClientAnswer& response) {
  const auto listNodes = [](const std::string&) {
    return http::ClientAnswer{200, {}, R"({"nodes":[{"id":"n1","ip":"10.0.0.1:80"}],"total":1})"};
  };
  MapUpdate update;
  Topology next;
  try {
    update = parseMapUpdate(response, JsonBody(response.body), known.partitions.size(), listNodes);
    next = known.with(update);
  } catch (const JsonError&) {
    return;
  }
  require(next.nodes && next.partitionOf(response.body).number < next.partitions.size(),
          "a map has a node list, and a partition for every key");
  require(update.full || next.partitions.size() == known.partitions.size(), "a delta adds no partition");
  for (std::uint32_t i = 0; i < next.partitions.size(); ++i) {
    require(next.partitions[i].number == i, "partitions are consecutive");
    require(update.full || update.partitions.contains(i) == (&next.partitions[i] != &known.partitions[i]),
            "a delta replaces exactly the partitions that it names");
  }
  known = next;
}

void followGroup(GroupMap& known, const http::ClientAnswer& response) {
  GroupMap update;
  try {
    update = parseGroupMap(response);
  } catch (const JsonError&) {
    return;
  }
  GroupMap consumed = update;
  known.apply(consumed);
  for (const std::string& name : update.removedPartitions)
    require(known.owners.contains(name) == update.owners.contains(name), "a removed partition is gone");
  for (const auto& [name, held] : update.owners) {
    require(known.owners.at(name).has_value() == held.has_value(), "an update takes effect");
    if (const auto owner = known.owner(name))
      require(known.partitionOf(name) == owner->partition, "a key goes to the owner of its partition");
  }
}

void checkEvents(const http::ClientAnswer& response) {
  EventPage page;
  try {
    page = parsePage(response, EventSeq(0));
  } catch (const JsonError&) {
    return;
  }
  for (const NodeEvent& event : page.events) {
    const JsonBody json(event.json);
    require(json.number("seq") == event.seq.value && response.body.find(event.json) != std::string::npos,
            "an event keeps its original text");
    require(std::stoi(json.requiredText("timestamp")) < 2000 || event.time > WallTime(),
            "a timestamp does not overflow");
  }
}

}  // namespace
}  // namespace clusterkit

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace clusterkit;
  Topology topology;
  GroupMap group;
  for (std::string_view rest = fuzz::textOf(data, size); !rest.empty();) {
    const http::ClientAnswer response{200, {}, std::string(rest.substr(0, rest.find('\n')))};
    rest.remove_prefix(std::min(rest.size(), response.body.size() + 1));
    followMap(topology, response);
    followGroup(group, response);
    checkEvents(response);
  }
  return 0;
}
