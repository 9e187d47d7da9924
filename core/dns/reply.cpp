#include "dns/reply.hpp"

#include <cstring>

#include "dns/compression.hpp"

namespace clusterkit::dns {

std::size_t memoryOf(const Reply& reply) {
  return reply.bytes.size() + reply.pieces.size() * (sizeof(Reply::Piece) + sizeof(discovery::Standing)) +
         reply.pointers.size() * sizeof(Reply::Pointer);
}

std::string drawPacket(const Reply& reply, std::string_view question, std::uint64_t seed) {
  std::string packet = reply.bytes;
  question.copy(packet.data(), kIdBytes);
  if (reply.pieces.size() < 2) return packet;
  const std::vector<std::uint32_t> order = discovery::drawOrder(reply.standings, seed);
  std::size_t at = reply.pieces.front().at;
  if (reply.alternatives) {
    const Reply::Piece chosen = reply.pieces[order.front()], last = reply.pieces.back();
    packet.replace(at, last.at + last.size - at, reply.bytes, chosen.at, chosen.size);
    return packet;
  }
  std::vector<std::size_t> places(order.size());
  for (const std::uint32_t number : order) {
    const Reply::Piece piece = reply.pieces[number];
    std::memcpy(packet.data() + at, reply.bytes.data() + piece.at, piece.size);
    places[number] = at;
    at += piece.size;
  }
  for (const Reply::Pointer& pointer : reply.pointers) {
    const std::size_t value = kPointerMark | (places[pointer.piece] + pointer.offset);
    packet[pointer.at] = static_cast<char>(value >> 8);
    packet[pointer.at + 1] = static_cast<char>(value);
  }
  return packet;
}

}  // namespace clusterkit::dns
