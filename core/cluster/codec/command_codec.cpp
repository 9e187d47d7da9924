#include "cluster/codec/command_codec.hpp"

#include <algorithm>

#include "cluster/codec/command_tables.hpp"

namespace clusterkit {
namespace {

// A command's format tells the feature level of its newest field. Older versions stop at one that they do not
// know.
constexpr std::uint32_t kFormatOfLevel0 = 2;
constexpr std::uint32_t kNewestFormat = kFormatOfLevel0 + kNewestLevel;

FeatureLevel levelOfFields(const CommandBody& body) {
  return std::visit([](const auto& command) { return fields::levelOfFields(command); }, body);
}

FeatureLevel levelSetBy(const CommandBody& body) {
  if (const auto* creation = std::get_if<CreateCluster>(&body)) return creation->level;
  if (const auto* rise = std::get_if<RaiseLevel>(&body)) return rise->level;
  return 0;
}

CommandError corrupt(std::string message) { return {CommandFault::Corrupt, std::move(message)}; }
CommandError unknown(std::string message) { return {CommandFault::Unknown, std::move(message)}; }

CommandError doesNotParse(std::string_view bytes) {
  return corrupt("a command of " + std::to_string(bytes.size()) + " bytes does not parse");
}

}  // namespace

std::string encodeCommand(const Command& command) {
  CommandHead head{command.origin, 0, command.stamp, {}, {}, {}, command.by};
  head.format = kFormatOfLevel0 + std::max(fields::levelOfFields(head), levelOfFields(command.body));
  if (command.idempotency) {
    head.idempotencyKey = command.idempotency->key;
    head.knownIndex = command.idempotency->knownIndex;
    head.idempotentRequest = command.idempotency->request;
  }
  return CommandRecord::encode(head, command.body);
}

std::variant<Command, CommandError> decodeCommand(std::string_view bytes) {
  CommandRecord::Opened in;
  if (!CommandRecord::open(bytes, in)) return doesNotParse(bytes);
  if (in.format == 0) return corrupt("a command without a format version");
  if (in.body.kind == fields::AnyRecord::none) return unknown("a command that this version does not know");
  if (in.format > kNewestFormat) {
    return unknown("a command of format " + std::to_string(in.format) + ", this version knows up to " +
                   std::to_string(kNewestFormat));
  }
  std::variant<Command, CommandError> result;
  Command& command = std::get<Command>(result);
  command.origin = in;
  command.stamp = in.stamp;
  command.by = in.by;
  if (!in.idempotencyKey.empty())
    command.idempotency =
        Idempotency{std::string(in.idempotencyKey), in.knownIndex, std::string(in.idempotentRequest)};
  if (!CommandRecord::decode(in.body, command.body)) return doesNotParse(bytes);
  if (const FeatureLevel level = levelSetBy(command.body); level > kNewestLevel)
    return unknown(tooNew(level));
  return result;
}

FeatureLevel levelNeededBy(const CommandBody& body) {
  return std::visit(
      []<class Kind>(const Kind& command) {
        FeatureLevel since = 0;
        if constexpr (requires { Kind::since; }) since = Kind::since;
        return std::max(since, fields::levelOfFields(command));
      },
      body);
}

std::uint64_t requestDigest(HashSeed seed, std::string_view request) { return sipHash(seed, request); }

std::uint64_t bodyDigest(HashSeed seed, const CommandBody& body) {
  return sipHash(seed, CommandRecord::encode({}, body));
}

}  // namespace clusterkit
