// Bounds the space that the log takes in the engine. The leader uploads its snapshot in fenced chunks, and
// deletes what is older than the previous snapshot. So a node that is slightly behind, or is still
// downloading, finds what it needs.
#pragma once

#include <clusterkit/checksum.hpp>
#include <cstdint>
#include <optional>
#include <string>

#include "log/follow/reader.hpp"
#include "log/lead/leadership.hpp"
#include "log/lead/peers.hpp"
#include "log/node/context.hpp"
#include "log/node/replica.hpp"

namespace clusterkit::etcd {

// Runs on the node loop. The constructor's arguments must outlive it.
class Archive {
 public:
  Archive(Context& context, Replica& replica, Reader& reader, const Leadership& leadership,
          const Peers& peers)
      : context_(context), replica_(replica), reader_(reader), leadership_(leadership), peers_(peers) {}

  // Starts or continues an upload, and frees space in a full engine. A failed upload is logged and retried.
  // Only the leader starts any work.
  void advance();

 private:
  struct Upload {
    Leader leaderValue;
    std::optional<Manifest> replaced;  // The engine's manifest when the upload began.
    std::optional<std::string> replacedBytes;
    std::optional<std::uint64_t> handle;  // The store's handle of the open snapshot.
    Manifest manifest;
    std::uint64_t offset = 0;  // The position of `chunk` in the snapshot.
    std::string chunk;
    // The key of the last chunk that was put. The next write requires it, because etcd may have been restored
    // from a backup that lacks it.
    std::optional<std::string> lastChunkKey;
    Crc64 checksum;
    int failures = 0;  // Failed attempts to put `chunk`.
    // The read between the last chunk and the manifest; 0 = not requested yet.
    std::uint64_t awaitedRead = 0;
    bool busy = false;  // A call to the engine or the store is in progress.
  };

  bool isDue();
  void open(const Leader& leaderValue);
  void proceed(Upload& upload);
  void readChunk(Upload& upload, std::uint64_t size);
  void putChunk(Upload& upload);
  void publish(Upload& upload);
  void unreadable(const std::string& why);
  void end(const std::string& failure);

  // These are in archive_space.cpp.
  void deleteOlderThanPrevious(Transaction& transaction, const Upload& upload) const;
  void watchSpace(const Leader& leaderValue);
  void freeSpace(const Leader& leaderValue);
  // Adds the deletion of the batches that end at or before `index`, and of their parts.
  void trimLog(Transaction& transaction, std::uint64_t index) const;

  Context& context_;
  Replica& replica_;
  Reader& reader_;
  const Leadership& leadership_;
  const Peers& peers_;

  std::optional<Upload> upload_;      // Must not be reset while it is busy: callbacks refer to it.
  std::uint64_t minUploadIndex_ = 0;  // Snapshots below this index must not be uploaded.
  std::uint64_t awaitedSurvey_ = 0;
  MonotonicTime retryAt_, probeAt_;
  bool probing_ = false;
  bool freed_ = false;  // freeSpace() has succeeded or is in progress since the engine became full.
  // The write of a manifest has an unknown outcome, and may still take effect.
  bool manifestInDoubt_ = false;
};

}  // namespace clusterkit::etcd
