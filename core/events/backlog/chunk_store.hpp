// The blocking half of a sink's backlog: it writes, finds, limits and removes the chunks.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cluster/model/cluster_facts.hpp"
#include "events/backlog/backlog_disk.hpp"
#include "events/backlog/chunk.hpp"

namespace clusterkit {

struct NewChunk {
  ChunkRange range;
  std::string records = {};
  SharedEvents unencoded = {};  // These events follow the records.
};

// A page has all wanted events in the range (after, upTo], unless that range is lost.
struct BacklogPage {
  EventSeq after, upTo;
  bool lost = false;
  SharedEvents events = {};
};

// Use a ChunkStore on one thread at a time. It throws no error of the disk: the report has it, and the next
// job tries again. Chunks may overlap, for example after a restart.
class ChunkStore {
 public:
  // The backlog drops its oldest chunks to keep this much free, or 25 % of a smaller disk.
  static constexpr std::uint64_t kReservedSpace = std::uint64_t{1} << 30;
  // A backlog of this size is not dropped to free space, because the log would gain nothing.
  static constexpr std::uint64_t kMinBytes = std::uint64_t{1} << 20;
  // At most this much waits in memory while the disk refuses it.
  static constexpr std::uint64_t kMaxUnsavedBytes = std::uint64_t{4} << 20;

  struct Job {
    std::shared_ptr<const ClusterFacts> facts;
    EventSeq released;  // The sink needs no event up to this one.
    std::vector<NewChunk> chunks = {};
    // This asks for a page that begins where this range begins. A lost page ends within the range.
    std::optional<BacklogPage> read = {};
  };
  struct Report {
    std::uint64_t bytes = 0;
    std::optional<BacklogPage> page;  // It is missing if none was asked for, or the read must be repeated.
    std::string error;                // The disk has failed, but nothing is lost by that yet.
    std::string loss;                 // Events were dropped for this reason.
  };

  ChunkStore(std::unique_ptr<BacklogDisk> disk, std::uint64_t maxBytes)
      : disk_(std::move(disk)), maxBytes_(maxBytes) {}

  Report run(Job job);

 private:
  struct Chunk {
    std::uint64_t bytes = 0;
    std::string unsaved = {};  // This is the file's content until the disk has it.
  };
  using Chunks = std::map<ChunkRange, Chunk>;

  template <class Step>
  void attempt(const Step& step);
  void open();
  void add(NewChunk chunk);
  bool extendNewest(const NewChunk& chunk);
  void insert(const ChunkRange& range, Chunk chunk);
  Chunks::iterator erase(Chunks::iterator chunk);
  void enforceLimits();
  void save();
  void limitMemory();
  EventSeq validEnd(const ChunkRange& range) const;
  BacklogPage read(BacklogPage page);
  std::optional<std::string> recordsOf(const Chunks::value_type& chunk);

  const std::unique_ptr<BacklogDisk> disk_;
  const std::uint64_t maxBytes_;
  bool opened_ = false;
  Chunks chunks_;
  std::uint64_t bytes_ = 0, unsavedBytes_ = 0;  // `bytes_` includes the unsaved chunks.
  // These belong to the job in progress.
  std::shared_ptr<const ClusterFacts> facts_;
  Report report_;
};

}  // namespace clusterkit
