#include "services/checks/grpc_dialog.hpp"

#include <nghttp2/nghttp2.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iterator>
#include <stdexcept>
#include <utility>

#include "services/checks/grpc_health.hpp"

namespace clusterkit {
namespace {

constexpr std::size_t kMaxHealthResponse = 16 * 1024;

std::string_view viewOfOctets(const std::uint8_t* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

// nghttp2 copies both texts.
nghttp2_nv headerField(std::string_view name, std::string_view value) {
  const auto octets = [](std::string_view text) {
    return reinterpret_cast<std::uint8_t*>(const_cast<char*>(text.data()));
  };
  return {octets(name), octets(value), name.size(), value.size(), NGHTTP2_NV_FLAG_NONE};
}

// gRPC allows eight digits and a unit.
std::string grpcTimeout(Duration timeout) {
  const auto millis = std::chrono::ceil<std::chrono::milliseconds>(timeout).count();
  return millis < 100'000'000 ? std::to_string(millis) + "m" : std::to_string(millis / 1000) + "S";
}

class GrpcDialog final : public CheckDialog {
 public:
  GrpcDialog(const CheckSpec& check, const GrpcTarget& target)
      : peer_{target.server, check.tls, check.serverName, "h2"}, request_(healthRequest(target.service)) {
    open();
    const std::string authority = toString(
        Address{check.serverName.empty() ? target.server.host : check.serverName, target.server.port});
    const std::string timeout = grpcTimeout(check.timeout);
    const nghttp2_nv headers[] = {headerField(":method", "POST"),
                                  headerField(":scheme", check.tls ? "https" : "http"),
                                  headerField(":path", "/grpc.health.v1.Health/Check"),
                                  headerField(":authority", authority),
                                  headerField("te", "trailers"),
                                  headerField("grpc-timeout", timeout),
                                  headerField("content-type", "application/grpc"),
                                  headerField("user-agent", "ClusterKit-Check")};
    const nghttp2_settings_entry noPush{NGHTTP2_SETTINGS_ENABLE_PUSH, 0};
    const nghttp2_data_provider body{{}, onBodyWanted};
    succeeded(nghttp2_submit_settings(session_.get(), NGHTTP2_FLAG_NONE, &noPush, 1));
    succeeded(nghttp2_submit_request(session_.get(), nullptr, headers, std::size(headers), &body, nullptr));
    gatherFrames();
  }

  CheckPeer peer() const override { return peer_; }
  std::string takeBytesToSend() override { return std::exchange(frames_, {}); }

  Step take(std::string_view bytes, bool last) override {
    const auto used = nghttp2_session_mem_recv(
        session_.get(), reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size());
    if (closedWith_ && !response_.status.empty()) return resultOfGrpcHealth(response_);
    if (closedWith_ && *closedWith_ != NGHTTP2_NO_ERROR && response_.httpStatus.empty())
      return failedRun(std::string("HTTP/2: ") + nghttp2_http2_strerror(*closedWith_));
    if (closedWith_ || response_.body.size() > kMaxHealthResponse) return resultOfGrpcHealth(response_);
    if (used < 0 || !gatherFrames() || nghttp2_session_want_read(session_.get()) == 0)
      return failedRun("the service responded with something that is not HTTP/2");
    if (!last) return GoOn{};
    return failedRun(peer_.tls
                         ? "the service closed the connection without a gRPC response"
                         : "the service closed the connection without a gRPC response; does it want TLS?");
  }

 private:
  void succeeded(int code) const {
    if (code < 0) throw std::runtime_error(std::string("nghttp2: ") + nghttp2_strerror(code));
  }

  void open() {
    nghttp2_session_callbacks* callbacks = nullptr;
    succeeded(nghttp2_session_callbacks_new(&callbacks));
    nghttp2_session_callbacks_set_on_header_callback(callbacks, onHeader);
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, onData);
    nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, onClose);
    nghttp2_session* session = nullptr;
    const int code = nghttp2_session_client_new(&session, callbacks, this);
    nghttp2_session_callbacks_del(callbacks);
    succeeded(code);
    session_.reset(session);
  }

  // Returns false if the session is broken.
  bool gatherFrames() {
    for (const std::uint8_t* bytes = nullptr;;) {
      const auto size = nghttp2_session_mem_send(session_.get(), &bytes);
      if (size <= 0) return size == 0;
      frames_ += viewOfOctets(bytes, static_cast<std::size_t>(size));
    }
  }

  static ssize_t onBodyWanted(nghttp2_session*, std::int32_t, std::uint8_t* into, std::size_t room,
                              std::uint32_t* flags, nghttp2_data_source*, void* self) noexcept {
    std::string& rest = static_cast<GrpcDialog*>(self)->request_;
    const std::size_t size = std::min(room, rest.size());
    std::copy_n(rest.begin(), size, into);
    rest.erase(0, size);
    if (rest.empty()) *flags |= NGHTTP2_DATA_FLAG_EOF;
    return static_cast<ssize_t>(size);
  }

  static int onHeader(nghttp2_session*, const nghttp2_frame*, const std::uint8_t* name, std::size_t nameSize,
                      const std::uint8_t* value, std::size_t valueSize, std::uint8_t, void* self) noexcept {
    GrpcResponse& response = static_cast<GrpcDialog*>(self)->response_;
    const std::string_view field = viewOfOctets(name, nameSize), text = viewOfOctets(value, valueSize);
    if (field == ":status") response.httpStatus = text;
    if (field == "grpc-status") response.status = text;
    if (field == "grpc-message") response.message = text;
    return 0;
  }

  static int onData(nghttp2_session*, std::uint8_t, std::int32_t, const std::uint8_t* bytes, std::size_t size,
                    void* self) noexcept {
    static_cast<GrpcDialog*>(self)->response_.body += viewOfOctets(bytes, size);
    return 0;
  }

  static int onClose(nghttp2_session*, std::int32_t, std::uint32_t error, void* self) noexcept {
    static_cast<GrpcDialog*>(self)->closedWith_ = error;
    return 0;
  }

  const CheckPeer peer_;
  std::string request_;  // what nghttp2 has not taken yet
  std::string frames_;
  GrpcResponse response_;
  std::optional<std::uint32_t> closedWith_;  // HTTP/2's error code, once the call has ended
  std::unique_ptr<nghttp2_session, void (*)(nghttp2_session*)> session_{nullptr, nghttp2_session_del};
};

}  // namespace

std::unique_ptr<CheckDialog> grpcDialog(const CheckSpec& check, const GrpcTarget& target) {
  return std::make_unique<GrpcDialog>(check, target);
}

}  // namespace clusterkit
