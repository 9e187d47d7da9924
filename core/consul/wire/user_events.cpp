#include "consul/wire/user_events.hpp"

#include "base/base64.hpp"
#include "base/siphash.hpp"

namespace clusterkit::consul {

std::string uuidOfHalves(std::uint64_t upper, std::uint64_t lower) {
  std::string id = hex64(upper) + hex64(lower);
  for (const std::size_t dash : {20U, 16U, 12U, 8U}) id.insert(dash, 1, '-');
  return id;
}

void writeUserEvent(JsonText& json, const UserEvent& event) {
  const std::uint64_t half = sipHash(HashSeed{}, event.id);
  json.beginObject().field("ID", uuidOfHalves(half, half ^ event.firedAt.value)).field("Name", event.name);
  if (event.payload.empty())
    json.key("Payload").null();
  else
    json.field("Payload", toBase64(event.payload));
  json.field("NodeFilter", event.nodeFilter).field("ServiceFilter", event.serviceFilter);
  json.field("TagFilter", event.tagFilter).field("Version", std::uint64_t{1});
  json.field("LTime", event.firedAt.value).endObject();
}

}  // namespace clusterkit::consul
