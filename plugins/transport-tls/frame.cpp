#include "frame.hpp"

#include <clusterkit/plugin.hpp>
#include <utility>

namespace clusterkit::tls_transport {
namespace {

constexpr std::size_t kGreetingBytes = 25;

void appendNumber(std::string& out, std::uint64_t number, std::size_t bytes) {
  for (std::size_t i = 0; i < bytes; ++i) out += static_cast<char>(number >> (8 * i));
}

std::uint64_t parseLittleEndian(std::string_view bytes) {
  std::uint64_t number = 0;
  for (std::size_t i = 0; i < bytes.size(); ++i)
    number |= std::uint64_t{static_cast<unsigned char>(bytes[i])} << (8 * i);
  return number;
}

std::string headOf(FrameKind kind, std::size_t size) {
  std::string frame;
  frame.reserve(kFrameHead + size);
  frame += static_cast<char>(kind);
  appendNumber(frame, size, kFrameHead - 1);
  return frame;
}

std::string_view takeFront(std::string_view& bytes, std::size_t most) {
  const std::string_view front = bytes.substr(0, most);
  bytes.remove_prefix(front.size());
  return front;
}

}  // namespace

std::string frameOf(FrameKind kind) { return headOf(kind, 0); }

std::string frameOf(FrameKind kind, const Greeting& greeting) {
  std::string frame = headOf(kind, kGreetingBytes);
  for (const std::uint64_t number : {greeting.from, greeting.to, greeting.session})
    appendNumber(frame, number, 8);
  appendNumber(frame, greeting.lane, 1);
  return frame;
}

std::string frameOf(const ck_message& message, std::size_t bytes) {
  std::string frame = headOf(FrameKind::Message, bytes);
  for (std::uint64_t i = 0; i < message.part_count; ++i) frame += view(message.parts_in[i]);
  return frame;
}

std::optional<Greeting> parseGreeting(std::string_view payload) {
  if (payload.size() < kGreetingBytes) return std::nullopt;
  const Greeting greeting{parseLittleEndian(payload.substr(0, 8)), parseLittleEndian(payload.substr(8, 8)),
                          parseLittleEndian(payload.substr(16, 8)),
                          static_cast<std::uint32_t>(parseLittleEndian(payload.substr(24, 1)))};
  if (greeting.from == 0 || greeting.lane >= CK_LANE_COUNT) return std::nullopt;
  return greeting;
}

void FrameReader::feed(std::string_view bytes, Handler& handler) {
  while (!bytes.empty()) {
    if (head_.size() < kFrameHead) {
      head_ += takeFront(bytes, kFrameHead - head_.size());
      if (head_.size() < kFrameHead) return;
      missing_ = parseLittleEndian(std::string_view(head_).substr(1));
      wanted_ = handler.wants(static_cast<FrameKind>(head_.front()), missing_);
      if (wanted_) payload_.reserve(missing_);
    }
    const std::string_view piece = takeFront(bytes, missing_);
    missing_ -= piece.size();
    if (wanted_) payload_ += piece;
    if (missing_ > 0) return;
    const auto kind = static_cast<FrameKind>(head_.front());
    head_.clear();
    if (wanted_) handler.take(kind, std::exchange(payload_, {}));
  }
}

}  // namespace clusterkit::tls_transport
