// Parses DNS packets with the library ldns. Any thread may call the functions.
#pragma once

#define HAVE_STDBOOL_H  // Otherwise ldns defines "bool" and "true" as macros for all code that follows.
#include <ldns/ldns.h>

#include <memory>
#include <string>
#include <string_view>

namespace clusterkit::dns {

struct Release {
  void operator()(ldns_pkt* packet) const { ldns_pkt_free(packet); }
};
template <class T>
using Owned = std::unique_ptr<T, Release>;

Owned<ldns_pkt> parsePacket(std::string_view bytes);  // Returns null if the packet is malformed.
std::string bytesOfField(const ldns_rdf* field);      // Returns an empty string for null.

}  // namespace clusterkit::dns
