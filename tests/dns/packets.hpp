// Packets as clients write them, and as they read them.
#pragma once

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "dns/ldns.hpp"
#include "dns/record.hpp"

namespace clusterkit::dns {

inline std::string header(unsigned char flags, int questions, int additional = 0) {
  return {'\x12', '\x34', static_cast<char>(flags),     0, 0, static_cast<char>(questions), 0, 0, 0,
          0,      0,      static_cast<char>(additional)};
}
inline std::string question(const std::string& name, Type type = Type::A, char recordClass = 1) {
  return wireName(labelsOf(name)) + std::string{0, static_cast<char>(type), 0, recordClass};
}
inline std::string edns(std::uint16_t bytes, char version = 0) {
  return std::string{0, 0, 41, static_cast<char>(bytes >> 8), static_cast<char>(bytes), 0, version, 0,
                     0, 0, 0};
}

inline int parseResponseCode(const std::string& packet) { return packet.at(3) & 15; }
inline bool isCut(const std::string& packet) { return (packet.at(2) & 2) != 0; }

// ReadRecord is a record of a response, with its compressed names expanded.
struct ReadRecord {
  Name owner;
  std::string data;  // the last field: an address or a name
  friend auto operator<=>(const ReadRecord&, const ReadRecord&) = default;
};
inline std::vector<ReadRecord> parseRecords(const std::string& bytes,
                                            ldns_rr_list* ldns_pkt::*section = &ldns_pkt::_answer) {
  std::vector<ReadRecord> records;
  const Owned<ldns_pkt> packet = parsePacket(bytes);
  EXPECT_NE(packet, nullptr);
  if (!packet) return records;
  for (std::size_t i = 0; const ldns_rr* record = ldns_rr_list_rr(packet.get()->*section, i); ++i)
    records.push_back({readWireName(bytesOfField(record->_owner)).value_or(Name()),
                       bytesOfField(record->_rdata_fields[record->_rd_count - 1])});
  return records;
}

}  // namespace clusterkit::dns
