// What a receiver of webhooks answers: the bytes of a stranger, read up to the verdict about the event.
#include <sys/socket.h>

#include <algorithm>

#include "fuzz/input.hpp"
#include "fuzz/require.hpp"
#include "http/client/client_connection.hpp"
#include "verdict.hpp"

namespace clusterkit {
namespace {

using fuzz::require;

constexpr std::int64_t kWall = 1'800'000'000;
constexpr std::size_t kLongestText = 200;
constexpr std::size_t kMostBytes = 64 * 1024;
constexpr int kMostEvents = 100;

void checkText(std::string_view text) {
  const auto isControl = [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; };
  require(!text.empty() && text.size() <= kLongestText, "a reason is short", text);
  require(std::none_of(text.begin(), text.end(), isControl), "a reason is one line", text);
}

void checkVerdict(const webhook::Answer& answer) {
  require(answer.status >= 0 && answer.status <= 999 && (answer.status / 100 != 1 || answer.status == 101),
          "a final status", std::to_string(answer.status));
  const Verdict verdict = webhook::verdictOf(answer, "example.org", kWall);
  require((verdict.status == CK_OK) == (answer.status / 100 == 2), "2xx is done, and nothing else",
          std::to_string(answer.status));
  require(verdict.status == CK_OK || verdict.status == CK_RETRY || verdict.status == CK_INVALID, "a verdict");
  require(verdict.retryAfterMs <= std::chrono::milliseconds(webhook::kLongestRetryAfter).count(),
          "a wait has its limit", answer.retryAfter);
  if (verdict.status != CK_OK) checkText(verdict.text);
}

// As many events as the receiver answers on one connection, up to what the kernel takes without a reader.
void deliverSome(http::ClientConnection& connection) {
  const http::WaitLimits limits{http::WaitLimits::Clock::time_point::max(), "never"};
  for (int event = 0; event < kMostEvents; ++event) {
    const http::ResponseHead& head =
        connection.request("POST / HTTP/1.1\r\nHost: example.org\r\nContent-Length: 0\r\n\r\n", limits);
    const std::string* retryAfter = head.headers.find("Retry-After");
    checkVerdict({head.status, retryAfter != nullptr ? *retryAfter : ""});
    connection.readBody([](std::string_view) {}, limits);
    if (!connection.keepsAlive()) return;
  }
}

}  // namespace
}  // namespace clusterkit

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace clusterkit;
  if (size > kMostBytes) return 0;
  int ends[2];
  fuzz::require(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) == 0, "two sockets");
  const OwnedDescriptor receiver(ends[0]);
  http::ClientConnection connection(net::Socket::owning(ends[1]), {.longestHead = 32 * 1024});
  fuzz::require(::send(receiver.get(), data, size, 0) == static_cast<ssize_t>(size),
                "the kernel takes it all");
  ::shutdown(receiver.get(), SHUT_WR);
  try {
    deliverSome(connection);
  } catch (const http::ExchangeError& failure) {
    checkText(failure.what());
  }
  return 0;
}
