// The leader's care for space in the engine: it uploads its snapshot in fenced chunks, and trims what is older than
// the snapshot before. So a node that is a little behind, or still downloads, finds what it needs.
#pragma once

#include <clusterkit/checksum.hpp>
#include <cstdint>
#include <optional>
#include <string>

#include "log/follow/reader.hpp"
#include "log/lead/office.hpp"
#include "log/lead/peers.hpp"
#include "log/node/context.hpp"
#include "log/node/replica.hpp"

namespace clusterkit::etcd {

class Archive {
 public:
  Archive(Context& context, Replica& replica, Reader& reader, const Office& office, const Peers& peers)
      : context_(context), replica_(replica), reader_(reader), office_(office), peers_(peers) {}

  void advance();

 private:
  struct Upload {
    Leader term;
    std::optional<Manifest> replaced;
    std::optional<std::string> replacedBytes;
    std::optional<std::uint64_t> handle;
    Manifest manifest;
    std::uint64_t offset = 0;  // of the chunk
    std::string chunk;
    Crc64 checksum;
    int failures = 0;               // of this chunk
    std::uint64_t awaitedRead = 0;  // after the last chunk
    bool busy = false;
  };

  bool isDue();
  void open(const Leader& term);
  void proceed(Upload& upload);
  void readChunk(Upload& upload, std::uint64_t size);
  void putChunk(Upload& upload);
  void publish(Upload& upload);
  void unreadable(const std::string& why);
  void end(const std::string& failure);

  // archive_space.cpp
  void watchSpace(const Leader& term);
  void freeSpace(const Leader& term);
  void trim(Transaction& transaction, std::uint64_t index) const;

  Context& context_;
  Replica& replica_;
  Reader& reader_;
  const Office& office_;
  const Peers& peers_;

  std::optional<Upload> upload_;  // stays while a call for it is under way
  std::uint64_t leastIndex_ = 0;  // older snapshots of this node must not be uploaded
  std::uint64_t awaitedSurvey_ = 0;
  MonotonicTime retryAt_, probeAt_;
  bool probing_ = false, freed_ = false;
  bool mayPublish_ = false;  // the last request of an upload may still land
};

}  // namespace clusterkit::etcd
