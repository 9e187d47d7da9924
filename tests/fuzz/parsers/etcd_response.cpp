// Parses the input as each response of etcd. Two concatenated protobuf messages must parse as their merge.
#include "etcd/messages.hpp"
#include "fuzz/input.hpp"
#include "fuzz/require.hpp"

namespace clusterkit::etcd::v3 {
namespace {

using fuzz::require;

// No response has a field 100, but a later etcd may add one.
constexpr const char* kUnknownField = "\xa0\x06\x01";

void checkResponse(const std::string& bytes) {
  const auto check = [&bytes](auto parse, auto isMerged) {
    const auto once = parse(bytes);
    if (!once) return;
    const auto twice = parse(bytes + kUnknownField + bytes);
    require(twice && isMerged(*once, *twice), "a repeated message keeps its scalars and doubles its lists");
  };
  check(parseHeader, [](auto& a, auto& b) { return a.cluster == b.cluster && a.revision == b.revision; });
  check(parseTxnResponse, [](auto& a, auto& b) {
    return a.succeeded == b.succeeded && 2 * a.records.size() == b.records.size();
  });
  check(parseWatchResponse,
        [](auto& a, auto& b) { return a.reason == b.reason && 2 * a.changes.size() == b.changes.size(); });
  check(parseLeaseResponse, [](auto& a, auto& b) { return a.id == b.id && a.ttl == b.ttl; });
  check(parseStatusResponse, [](auto& a, auto& b) { return a.size == b.size && a.full == b.full; });
  check(parseVoterCount, [](auto a, auto b) { return 2 * a == b; });
  for (const char c : parseToken(bytes).value_or(""))
    require(c >= ' ' && c <= '~', "a token is valid gRPC metadata");
}

}  // namespace
}  // namespace clusterkit::etcd::v3

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace clusterkit;
  etcd::v3::checkResponse(std::string(fuzz::textOf(data, size)));
  return 0;
}
