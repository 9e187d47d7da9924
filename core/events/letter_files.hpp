// The dead letters of a node: one file of JSON lines per sink in the data folder.
//
// Bounded: at `maxBytes` the file is renamed to <sink>.1.jsonl, whose former content is lost, and begun anew.
// Written by a worker thread, one at a time, and synced before the event counts as done with.
#pragma once

#include <filesystem>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "events/dead_letters.hpp"
#include "events/letter_index.hpp"
#include "runtime/event_loop.hpp"
#include "runtime/log.hpp"

namespace clusterkit {

class LetterFiles final : public DeadLetters {
 public:
  static constexpr std::uintmax_t maxBytes = 16 * 1024 * 1024;

  // The folder is made with the first letter. `log` must outlive the workers' tasks.
  LetterFiles(EventLoop& loop, Workers& workers, Log& log, std::filesystem::path folder);

  // [loop], answers there.
  void keep(Letter letter, Kept kept) override;

  struct Page {
    std::uint64_t total = 0;
    std::vector<std::string> letters;  // JSON objects, the newest first
    std::uint64_t overwritten = 0;     // since the start
  };
  struct OrderedPage {
    std::uint64_t total = 0, overwritten = 0;
    std::map<EventSeq, std::string> letters;  // Each is the newest letter about its event, as a JSON object.
    EventSeq next;                            // This is the first event that was left out, or 0.
  };
  // An OrderedPage ends once it has this many bytes, and a larger letter is replaced by a short notice.
  // A page therefore fits into a message between nodes.
  static constexpr std::size_t kMaxPageBytes = std::size_t{128} << 10;
  struct Stored {
    std::shared_ptr<const ClusterEvent> event;  // null: a gap, or a letter of an older version
    std::string json;
    std::uint32_t attempts = 0;
  };
  // All [loop], and answer there. `sink` is a name of the configuration: it becomes a part of a path.
  void list(std::string sink, std::uint64_t offset, std::uint64_t limit,
            UniqueFunction<void(Result<Page>)> done);
  void listFrom(std::string sink, EventSeq from, std::uint64_t limit,
                UniqueFunction<void(Result<OrderedPage>)> done);
  void find(std::string sink, EventSeq seq, UniqueFunction<void(Result<Stored>)> done);
  // Responds with the number of letters that are left.
  void erase(std::string sink, EventSeq seq, UniqueFunction<void(Result<std::uint64_t>)> done);
  // Returns the number of stored letters as the worker last saw it, so a disk that hangs delays no caller.
  // Returns nothing before the first count, and while the files cannot be read. Each call has the worker
  // look again, which notices an edit by the operator.
  std::optional<std::uint64_t> count(const std::string& sink);

 private:
  struct Files {
    LetterIndex older, newer;
    std::uint64_t overwritten = 0;

    std::uint64_t count() { return older.count() + newer.count(); }
  };
  struct Count {
    std::optional<std::uint64_t> letters;
    bool refreshing = false;
  };
  struct Place {
    std::mutex mutex;  // one letter at a time
    std::filesystem::path folder;
    std::set<std::string> synced;  // sinks whose file's name this run has made durable
    std::map<std::string, Files> files;
    std::map<std::string, Count> counts;  // Only the loop uses them, without the mutex.

    Files& filesOf(const std::string& sink);
    std::optional<std::uint64_t> tryCount(const std::string& sink);  // It takes the mutex.
  };
  static SinkAnswer write(Place& place, Log& log, const Letter& letter);
  static void rotateIfFull(Files& files, Log& log, const std::string& sink);
  template <class T, class Work>
  void onWorker(std::string sink, Work work, UniqueFunction<void(Result<T>)> done);

  EventLoop& loop_;
  Workers& workers_;
  Log& log_;
  const std::shared_ptr<Place> place_;  // a worker may still be at it when the node's parts go
};

}  // namespace clusterkit
