// gRPC checks against the frames of a server, without a socket.
#include <gmock/gmock.h>

#include "services/checks/grpc_dialog.hpp"
#include "services/checks/grpc_health.hpp"

namespace clusterkit {
namespace {

using namespace std::string_literals;
using testing::HasSubstr;

class GrpcCheck : public testing::Test {
 protected:
  enum Type : char { kData = 0, kHeaders = 1, kReset = 3, kSettings = 4 };
  enum Flags : char { kNone = 0, kEndOfHeaders = 4, kEndOfAll = 5 };

  GrpcCheck() { check_.timeout = std::chrono::seconds(2); }

  // Builds a frame with a payload below 256 bytes. All frames except the settings are on stream 1.
  static std::string frame(Type type, Flags flags, const std::string& payload) {
    return std::string{0, 0, static_cast<char>(payload.size()), type, flags, 0,
                       0, 0, type == kSettings ? '\0' : '\1'} +
           payload;
  }
  static std::string field(const std::string& name, const std::string& value) {
    return "\0"s + static_cast<char>(name.size()) + name + static_cast<char>(value.size()) + value;
  }
  static std::string success(const std::string& message) {
    return frame(kSettings, kNone, "") + frame(kHeaders, kEndOfHeaders, field(":status", "200")) +
           frame(kData, kNone, "\0\0\0\0"s + static_cast<char>(message.size()) + message) +
           frame(kHeaders, kEndOfAll, field("grpc-status", "0"));
  }
  static std::string headersOnly(const std::string& fields) {
    return frame(kSettings, kNone, "") + frame(kHeaders, kEndOfAll, fields);
  }

  // Byte by byte, and then the server closes the connection.
  CheckResult judged(const std::string& response) const {
    const auto dialog = grpcDialog(check_, {{"web", 9000}, "orders"});
    for (const char byte : response) {
      auto step = dialog->take({&byte, 1}, false);
      if (auto* result = std::get_if<CheckResult>(&step)) return *result;
    }
    return std::get<CheckResult>(dialog->take("", true));
  }

  CheckSpec check_;
};

TEST_F(GrpcCheck, AsksForItsServiceByHttp2) {
  const auto dialog = grpcDialog(check_, parseGrpcTarget("[::1]:9000/shop/orders").value());
  EXPECT_EQ(dialog->peer().server, (Address{"::1", 9000}));
  EXPECT_EQ(dialog->peer().protocol, "h2");
  const std::string sent = dialog->takeBytesToSend();
  EXPECT_THAT(sent, testing::StartsWith("PRI * HTTP/2.0\r\n"));
  EXPECT_THAT(sent, testing::EndsWith("\0\0\0\0\x0d\x0a\x0bshop/orders"s));
  EXPECT_EQ(healthRequest(""), "\0\0\0\0\0"s);
  EXPECT_EQ(healthRequest(std::string(300, 'x')).substr(0, 8), "\0\0\0\x01\x2f\x0a\xac\x02"s);
}

TEST_F(GrpcCheck, PassesOnlyWhenTheServiceIsServing) {
  EXPECT_EQ(judged(success("\x08\x01")).status, CheckStatus::Passing);
  EXPECT_EQ(judged(success("\x12\x02\x08\x02\x08\x01")).output, "gRPC status SERVING") << "an unknown field";
  EXPECT_EQ(judged(success("\x08\x02")).status, CheckStatus::Critical);
  EXPECT_EQ(judged(success("\x08\x02")).output, "gRPC status NOT_SERVING");
  EXPECT_EQ(judged(success("")).output, "gRPC status UNKNOWN");
  EXPECT_THAT(judged(success("\x08\x01\x12\x7f")).output, HasSubstr("not a HealthCheckResponse"));
}

TEST_F(GrpcCheck, SaysWhatHasRespondedInstead) {
  EXPECT_EQ(judged(headersOnly(field(":status", "200") + field("grpc-status", "5") +
                               field("grpc-message", "no%20such service")))
                .output,
            "gRPC error NOT_FOUND: no such service");
  EXPECT_EQ(judged(headersOnly(field(":status", "502"))).output, "no gRPC response, but HTTP 502");
  EXPECT_EQ(judged(frame(kSettings, kNone, "") + frame(kReset, kNone, "\0\0\0\x07"s)).output,
            "HTTP/2: REFUSED_STREAM");
  EXPECT_THAT(judged("HTTP/1.1 400 Bad Request\r\n\r\n").output, HasSubstr("not HTTP/2"));
  EXPECT_THAT(judged("").output, HasSubstr("does it want TLS?"));
}

}  // namespace
}  // namespace clusterkit
