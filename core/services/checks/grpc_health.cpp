#include "services/checks/grpc_health.hpp"

#include <cstdint>
#include <iterator>
#include <optional>

#include "http/common/errors.hpp"
#include "http/common/query.hpp"

namespace clusterkit {
namespace {

constexpr std::size_t kGrpcPrefixBytes = 5;  // "compressed", and the length
constexpr std::uint64_t kServing = 1;
constexpr std::string_view kServingStatuses[] = {"UNKNOWN", "SERVING", "NOT_SERVING", "SERVICE_UNKNOWN"};
// clang-format off
constexpr std::string_view kGrpcCodes[] = {
    "OK", "CANCELLED", "UNKNOWN", "INVALID_ARGUMENT", "DEADLINE_EXCEEDED", "NOT_FOUND", "ALREADY_EXISTS",
    "PERMISSION_DENIED", "RESOURCE_EXHAUSTED", "FAILED_PRECONDITION", "ABORTED", "OUT_OF_RANGE", "UNIMPLEMENTED",
    "INTERNAL", "UNAVAILABLE", "DATA_LOSS", "UNAUTHENTICATED"};
// clang-format on

std::string grpcPrefixFor(std::size_t size) {
  std::string prefix(1, '\0');
  for (int shift = 24; shift >= 0; shift -= 8) prefix += static_cast<char>(size >> shift);
  return prefix;
}

std::optional<std::uint64_t> takeVarint(std::string_view& bytes) {
  std::uint64_t number = 0;
  for (int shift = 0; shift < 64 && !bytes.empty(); shift += 7) {
    const auto byte = static_cast<unsigned char>(bytes.front());
    bytes.remove_prefix(1);
    number |= static_cast<std::uint64_t>(byte & 0x7f) << shift;
    if (byte < 0x80) return number;
  }
  return std::nullopt;
}

// Returns field 1 of the only message in the body, or nothing if the body is malformed. Other fields are
// skipped, as Protocol Buffers require.
std::optional<std::uint64_t> parseServingStatus(std::string_view body) {
  enum : std::uint64_t { kVarint = 0, kFixed64 = 1, kBytes = 2, kFixed32 = 5, kStatusTag = 1 << 3 | kVarint };
  if (body.size() < kGrpcPrefixBytes || !body.starts_with(grpcPrefixFor(body.size() - kGrpcPrefixBytes)))
    return std::nullopt;
  body.remove_prefix(kGrpcPrefixBytes);
  std::uint64_t status = 0;
  while (!body.empty()) {
    const auto tag = takeVarint(body);
    if (!tag) return std::nullopt;
    const std::uint64_t type = *tag & 7;
    std::optional<std::uint64_t> number;  // This is the value of a varint, and otherwise a length.
    if (type == kVarint || type == kBytes) number = takeVarint(body);
    if (type == kFixed64 || type == kFixed32) number = type == kFixed64 ? 8 : 4;
    if (!number || (type != kVarint && *number > body.size())) return std::nullopt;
    if (type != kVarint) body.remove_prefix(*number);
    if (*tag == kStatusTag) status = *number;
  }
  return status;
}

std::string grpcErrorIn(const GrpcResponse& response) {
  const std::uint64_t code = http::parseDecimal(response.status).value_or(std::size(kGrpcCodes));
  const std::string name =
      "gRPC error " + (code < std::size(kGrpcCodes) ? std::string(kGrpcCodes[code]) : response.status);
  if (response.message.empty()) return name;
  try {
    return name + ": " + http::percentDecode(response.message, http::PlusSign::Literal, "grpc-message");
  } catch (const http::RequestError&) {  // gRPC requires that a badly encoded message is shown unchanged.
    return name + ": " + response.message;
  }
}

}  // namespace

std::string healthRequest(std::string_view service) {
  std::string message;
  if (!service.empty()) {
    message = "\x0a";  // field 1, with a length
    std::size_t size = service.size();
    for (; size >= 0x80; size >>= 7) message += static_cast<char>(size | 0x80);
    message.append(1, static_cast<char>(size)).append(service);
  }
  return grpcPrefixFor(message.size()) + message;
}

CheckResult resultOfGrpcHealth(const GrpcResponse& response) {
  if (response.status.empty()) return failedRun("no gRPC response, but HTTP " + response.httpStatus);
  if (response.status != "0") return failedRun(grpcErrorIn(response));
  const auto status = parseServingStatus(response.body);
  if (!status) return failedRun("gRPC: the response is not a HealthCheckResponse");
  const std::string name = *status < std::size(kServingStatuses) ? std::string(kServingStatuses[*status])
                                                                 : std::to_string(*status);
  return {*status == kServing ? CheckStatus::Passing : CheckStatus::Critical, "gRPC status " + name};
}

}  // namespace clusterkit
