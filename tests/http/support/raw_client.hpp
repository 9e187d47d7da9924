// A client that sends exactly the bytes it is told to, for requests that no HTTP library would send.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tls/stream.hpp"

namespace clusterkit::http::test {

struct RawResponse {
  int status = 0;
  std::vector<std::pair<std::string, std::string>> headers;
  std::string body;
  // The value of a header; names compare without regard to case. Empty when absent.
  std::string header(std::string_view name) const;
};

class RawClient {
 public:
  // Throws std::runtime_error when nobody listens. Speaks TLS when the whole suite does (test_tls.hpp).
  explicit RawClient(std::uint16_t port);
  // With a descriptor, for a test that lets nobody have one later, and not connected yet.
  static RawClient unconnected() { return RawClient(); }
  void comeFrom(const std::string& address);  // before it connects; one of this machine's
  void connect(std::uint16_t port);           // throws as well
  // From now on; the handshake begins when there is something to send.
  void speakTls(std::shared_ptr<const tls::Context> context);
  ~RawClient();
  RawClient(RawClient&& other) noexcept
      : fd_(std::exchange(other.fd_, -1)), tls_(std::move(other.tls_)), input_(std::move(other.input_)) {}
  RawClient& operator=(RawClient&&) = delete;

  bool send(std::string_view bytes);  // false when the server has closed
  void endSending();                  // FIN
  void reset();                       // RST, and closed
  void setReceiveBuffer(int bytes);   // so that the server soon cannot write any more

  // The next response with its body by Content-Length; nothing when the connection ends or time is up.
  enum class Body { Expected, None };
  std::optional<RawResponse> receive(Body body = Body::Expected);
  // In two steps: the head, then the body that it announces.
  std::optional<RawResponse> receiveHead();
  std::optional<RawResponse> receiveBody(RawResponse head);
  // Whether the server ends the connection (FIN or RST) without sending anything more within the time.
  bool endsWithin(std::chrono::milliseconds time);
  std::string receiveSome();  // whatever comes next; empty at the end
  bool hasInput() const;      // or has been ended
  // What comes before the next `mark`, which is taken too; nothing when the connection ends or time is up.
  std::optional<std::string> receiveUntil(std::string_view mark);

 private:
  RawClient();
  bool fill();
  std::optional<bool> fillSealed(
      std::chrono::milliseconds time);  // false at the end; nothing when time is up
  bool shakeHands();
  bool sendSealed(std::string_view bytes);

  int fd_ = -1;
  std::unique_ptr<tls::Stream> tls_;
  std::string input_;
};

inline std::string get(const std::string& path) { return "GET " + path + " HTTP/1.1\r\nHost: test\r\n\r\n"; }

// Sends one request on a connection of its own and gives the answer; status 0 when there is none.
RawResponse exchange(std::uint16_t port, std::string_view request);

}  // namespace clusterkit::http::test
