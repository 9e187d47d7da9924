#include "log_frames.hpp"

#include <lzma.h>

#include <bit>
#include <cstring>

namespace clusterkit::sqlite {

namespace {

static_assert(std::endian::native == std::endian::little, "a head is stored as it is in memory");

// This is the same CRC-64/XZ as clusterkit::Crc64. liblzma computes it with carry-less multiplication.
std::uint64_t crcOf(const Frame& frame, std::string_view body) {
  const auto* head = reinterpret_cast<const std::uint8_t*>(&frame) + sizeof frame.crc;
  return lzma_crc64(reinterpret_cast<const std::uint8_t*>(body.data()), body.size(),
                    lzma_crc64(head, sizeof frame - sizeof frame.crc, 0));
}

// Returns the bytes at `offset` as an unchecked head, or nothing if they extend beyond the end.
std::optional<Frame> headAt(std::string_view bytes, std::uint64_t offset) {
  Frame head;
  if (offset + sizeof head > bytes.size()) return std::nullopt;
  std::memcpy(&head, bytes.data() + offset, sizeof head);
  return head;
}

// The stamp is compared first: a value full of heads would otherwise cost a long checksum for each of them.
std::optional<Frame> frameAt(std::string_view segment, std::uint64_t offset, std::uint64_t stamp) {
  const auto head = headAt(segment, offset);
  return head && head->stamp == stamp ? parseFrame(segment.substr(offset), offset) : std::nullopt;
}

// No value can know the salt, so every frame with the header's stamp is genuine, wherever it is.
std::optional<Frame> nextByStamp(std::string_view segment, const Frame& frame) {
  for (std::uint64_t at = endOf(frame); at < segment.size(); at += sizeof frame)
    if (const auto next = frameAt(segment, at, frame.stamp)) return next;
  return std::nullopt;
}

// Without a salt a value can contain the stamp, but it cannot know the checksum of a frame that was written
// later. So this function follows the chain and never searches. It skips one damaged frame whose size is
// intact.
std::optional<Frame> nextByChain(std::string_view segment, const Frame& frame) {
  const std::uint64_t at = endOf(frame);
  if (const auto next = frameAt(segment, at, frame.stamp); next && next->before == frame.crc) return next;
  auto damaged = headAt(segment, at);
  if (!damaged) return std::nullopt;
  const auto behind = frameAt(segment, at + spaceOf(damaged->size), frame.stamp);
  if (!behind) return std::nullopt;
  if (damaged->before == frame.crc && behind->before == damaged->crc) return behind;
  damaged->before = frame.crc;  // one of these two checksums may be what is damaged
  const std::uint64_t written = crcOf(*damaged, segment.substr(at + sizeof frame, damaged->size));
  return behind->before == written ? behind : std::nullopt;
}

}  // namespace

std::uint64_t addFrame(std::string& out, Frame frame, std::string_view body) {
  frame.size = static_cast<std::uint32_t>(body.size());
  frame.crc = crcOf(frame, body);
  const std::size_t end = out.size() + spaceOf(body.size());
  out.append(reinterpret_cast<const char*>(&frame), sizeof frame);
  out.append(body);
  out.resize(end, '\0');
  return frame.crc;
}

std::optional<Frame> parseFrame(std::string_view bytes, std::uint64_t offset) {
  const auto frame = headAt(bytes, 0);
  if (!frame || frame->offset != offset || frame->size > bytes.size() - sizeof(Frame)) return std::nullopt;
  return frame->crc == crcOf(*frame, bytes.substr(sizeof(Frame), frame->size)) ? frame : std::nullopt;
}

std::vector<Frame> framesOf(std::string_view segment) {
  std::optional<Frame> frame = parseFrame(segment, 0);
  const auto next = frame && useOf(*frame).salt != 0 ? nextByStamp : nextByChain;
  std::vector<Frame> frames;
  for (; frame; frame = next(segment, *frame)) frames.push_back(*frame);
  return frames;
}

}  // namespace clusterkit::sqlite
