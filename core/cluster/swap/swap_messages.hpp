// The messages between nodes while the cluster changes a plugin. Any of them may be lost or repeated. A `log`
// is the number of seals that precede a log.
#pragma once

#include <cstdint>
#include <string>
#include <vector>
#include "cluster/swap/swap_commands.hpp"

namespace clusterkit {

// LogStatus says which log the sender follows, and whether it is prepared for the next one.
struct LogStatus {
  std::uint64_t boot = 0, log = 0;
  std::string plugin;    // This consensus plugin keeps `log`.
  std::string prepared;  // The sender can change to this plugin. Empty means none.
  // The probe of the plugin `prepared` has returned this (clusterkit/consensus_swap.h).
  std::uint64_t ticket = 0;
  bool soleFounder = false;  // The sender's plugin cannot begin a log with several members.
  bool shifts = false;       // It cannot begin a log with a snapshot either.
};

// A node that has missed a seal fetches a snapshot of the new log with these two messages.
struct LogSnapshotRequest {
  std::uint64_t log = 0, offset = 0;
};
struct LogSnapshotPiece {
  std::uint64_t log = 0, offset = 0;
  LogIndex index;
  std::uint64_t term = 0, totalSize = 0, checksum = 0;
  std::string config, bytes;
};

// TransportOffer tells the leader where the sender listens with the transport that it is to change to.
struct TransportOffer {
  std::string plugin;
  SwapMember self;
  std::uint64_t version = 0;  // The sender has the TransportPeers with this version.
  bool connected = false;     // The new transport has connected the sender to those peers.
};
// TransportPeers is the leader's response if the offer has another version.
struct TransportPeers {
  std::string plugin;
  std::uint64_t version = 0;
  std::vector<SwapMember> members;
};

namespace fields {
auto tableOf(Type<LogStatus>)
    -> Table<Varint<1, &LogStatus::boot>, Varint<2, &LogStatus::log>, Data<3, &LogStatus::plugin>,
             Data<4, &LogStatus::prepared>, Fixed64<5, &LogStatus::ticket>,
             Varint<6, &LogStatus::soleFounder>, Varint<7, &LogStatus::shifts>>;
auto tableOf(Type<LogSnapshotRequest>)
    -> Table<Varint<1, &LogSnapshotRequest::log>, Varint<2, &LogSnapshotRequest::offset>>;
auto tableOf(Type<LogSnapshotPiece>)
    -> Table<Varint<1, &LogSnapshotPiece::log>, Varint<2, &LogSnapshotPiece::offset>,
             Varint<3, &LogSnapshotPiece::index>, Varint<4, &LogSnapshotPiece::term>,
             Varint<5, &LogSnapshotPiece::totalSize>, Fixed64<6, &LogSnapshotPiece::checksum>,
             Data<7, &LogSnapshotPiece::config>, Data<8, &LogSnapshotPiece::bytes>>;
auto tableOf(Type<TransportOffer>)
    -> Table<Data<1, &TransportOffer::plugin>, Message<2, &TransportOffer::self>,
             Fixed64<3, &TransportOffer::version>, Varint<4, &TransportOffer::connected>>;
auto tableOf(Type<TransportPeers>)
    -> Table<Data<1, &TransportPeers::plugin>, Fixed64<2, &TransportPeers::version>,
             Message<3, &TransportPeers::members>>;
}  // namespace fields

}  // namespace clusterkit
