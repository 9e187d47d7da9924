// Stores snapshots as chunks in the database. Each call processes at most 1 MiB of an incoming snapshot,
// which bounds memory and the delay of log writes. Only the store's thread may use it.
#pragma once

#include <algorithm>
#include <clusterkit/checksum.hpp>
#include <clusterkit/key_value/overlay.hpp>
#include <clusterkit/key_value/records.hpp>
#include <clusterkit/key_value/store_folder.hpp>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace clusterkit::key_value {

struct IncomingSnapshot {
  SnapshotHeader header;  // size and checksum are as announced, or 0, until all bytes are there
  Crc64 received, readBack;
  std::uint64_t stored = 0, verified = 0;  // bytes
  std::string rest;                        // received bytes that do not fill a chunk yet
  bool hasRecords = false, isComplete = false;
  std::optional<ck_error> failure;  // the first error, which every later call throws again
};

class Snapshots {
 public:
  // Obsolete snapshots are erased through `records`, with the journal's next transaction. Both arguments must
  // outlive this object.
  Snapshots(StoreFolder& folder, Overlay& records) : folder_(folder), records_(records) {}

  // Consumes bytes from the start of `bytes`. Returns true when none are left.
  bool write(IncomingSnapshot& incoming, std::string_view& bytes) {
    return advance(incoming, [&] {
      const std::string_view taken = bytes.substr(0, sliceBytes);
      bytes.remove_prefix(taken.size());
      incoming.received.add(taken);
      incoming.rest.append(taken);
      store(incoming, incoming.rest.size() / chunkBytes * chunkBytes);
      return bytes.empty();
    });
  }

  // Stores the remaining bytes, and verifies the chunks by reading them back. Call it until it returns true;
  // the snapshot may then be installed.
  bool finish(IncomingSnapshot& incoming) {
    return advance(incoming, [&] {
      if (!std::exchange(incoming.isComplete, true)) complete(incoming);
      const SnapshotHeader& header = incoming.header;
      const std::uint64_t end = std::min(header.size, incoming.verified + sliceBytes);
      for (; incoming.verified < end; incoming.verified += chunkBytes)
        incoming.readBack.add(chunkOf(header, incoming.verified));
      if (end != header.size) return false;
      if (incoming.readBack.value() != header.checksum)
        throw Error(CK_CORRUPT, "the database gives back another snapshot than it was given");
      return true;
    });
  }

  void discard(IncomingSnapshot& incoming) {
    if (std::exchange(incoming.hasRecords, false)) records_.erase(recordsOfSnapshot(incoming.header.serial));
  }

  // Records that `snapshot` is durable as the newest one. The previous one is erased once it has no readers.
  void setNewest(SnapshotHeader snapshot) { release(std::exchange(newest_, std::move(snapshot)).serial); }

  const SnapshotHeader& open(std::uint64_t handle) {
    if (newest_.serial == 0) throw Error(CK_NOT_FOUND, "there is no snapshot");
    return readers_[handle].snapshot = newest_;
  }

  std::string read(std::uint64_t handle, std::uint64_t offset, std::uint64_t max) {
    const auto found = readers_.find(handle);
    if (found == readers_.end()) throw Error(CK_STALE, "this snapshot is not open");
    Reader& reader = found->second;
    const std::uint64_t size = reader.snapshot.size;
    const std::uint64_t wanted = offset < size ? std::min({max, size - offset, largestRead}) : 0;
    std::string bytes;
    bytes.reserve(wanted);
    while (bytes.size() < wanted) {
      const std::uint64_t at = offset + bytes.size(), begin = at - at % chunkBytes;
      if (reader.chunk.empty() || reader.chunkOffset != begin) {
        reader.chunk = chunkOf(reader.snapshot, begin);
        reader.chunkOffset = begin;
      }
      bytes.append(reader.chunk, at - begin, wanted - bytes.size());
    }
    return bytes;
  }

  void close(std::uint64_t handle) {
    if (const auto reader = readers_.extract(handle)) release(reader.mapped().snapshot.serial);
  }

 private:
  static constexpr std::uint64_t sliceBytes = 4 * chunkBytes, largestRead = 64 * chunkBytes;
  static constexpr std::uint64_t largestReserve = 64 * 1024 * 1024;

  struct Reader {
    SnapshotHeader snapshot;
    std::string chunk;  // the last that was read
    std::uint64_t chunkOffset = 0;
  };

  template <class Step>
  bool advance(IncomingSnapshot& incoming, Step step) {
    if (incoming.failure)
      throw Error(incoming.failure->code, incoming.failure->msg, incoming.failure->os_errno);
    try {
      return step();
    } catch (...) {
      incoming.failure = currentError();
      discard(incoming);
      throw;
    }
  }

  void complete(IncomingSnapshot& incoming) {
    SnapshotHeader& header = incoming.header;
    const std::uint64_t size = incoming.stored + incoming.rest.size();
    if (header.size != 0 && header.size != size) {
      throw Error(CK_INVALID, "the snapshot has " + std::to_string(size) + " bytes, announced were " +
                                  std::to_string(header.size));
    }
    if (header.checksum != 0 && header.checksum != incoming.received.value())
      throw Error(CK_CORRUPT, "the snapshot does not have the checksum that was announced");
    header.size = size;
    header.checksum = incoming.received.value();
    store(incoming, incoming.rest.size());
  }

  // Writes chunks in a separate transaction, so that a snapshot that does not fit fails without affecting the
  // log. As much space as the snapshot uses must stay free, up to a limit, because a database needs space
  // even to erase it.
  void store(IncomingSnapshot& incoming, std::uint64_t size) {
    if (size == 0) return;
    if (roomIn(folder_.path()) < size + std::min(incoming.stored + size, largestReserve))
      throw Error(CK_NO_SPACE, "the disk of " + folder_.path().string() + " has no space for a snapshot",
                  ENOSPC);
    Overlay chunks(folder_.database());
    for (std::uint64_t at = 0; at < size; at += chunkBytes) {
      chunks.put(chunkKey(incoming.header.serial, incoming.stored + at),
                 encode({}, std::string_view(incoming.rest).substr(at, chunkBytes)));
    }
    incoming.hasRecords = true;
    chunks.write();
    incoming.stored += size;
    incoming.rest.erase(0, size);
  }

  std::string chunkOf(const SnapshotHeader& snapshot, std::uint64_t offset) const {
    auto chunk = records_.chunk(snapshot, offset);
    if (!chunk) throw Error(CK_CORRUPT, "the snapshot is damaged at byte " + std::to_string(offset));
    return std::move(*chunk);
  }

  void release(std::uint64_t serial) {
    const auto readsIt = [&](const auto& reader) { return reader.second.snapshot.serial == serial; };
    if (serial != 0 && serial != newest_.serial && std::none_of(readers_.begin(), readers_.end(), readsIt))
      records_.erase(recordsOfSnapshot(serial));
  }

  StoreFolder& folder_;
  Overlay& records_;
  SnapshotHeader newest_;
  std::map<std::uint64_t, Reader> readers_;  // by handle
};

}  // namespace clusterkit::key_value
