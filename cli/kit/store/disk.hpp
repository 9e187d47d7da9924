// Simulates power cuts and disk errors for one directory.
#pragma once

#include <sys/stat.h>
#include <sys/types.h>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "cli/kit/harness/random.hpp"
#include "os/owned_descriptor.hpp"

namespace clusterkit::kit {

// A directory after a power cut.
struct DiskImage {
  struct File {
    off_t size = 0;
    // The key is the block's offset. Missing blocks are zeros.
    std::map<off_t, std::shared_ptr<const std::string>> blocks;
  };
  // The key is a relative path. A negative size marks a directory.
  std::map<std::filesystem::path, File> files;

  // Creates the files in `directory`. Ends the rule as unusable if it cannot write one.
  void writeTo(const std::filesystem::path& directory) const;
};

// Disk sees this process's writes and syncs below one directory, through interposed.cpp. It knows what a
// power cut would leave, and it can be full or fail. Only one Disk may exist at a time. [any]
class Disk {
 public:
  enum class Fault : std::uint8_t { None, NextSyncFails, NextWriteFails, Full };
  // This says what a power cut loses.
  enum class Loss : std::uint8_t {
    Bytes,    // Each file has its present name, and the bytes of its last sync.
    Sectors,  // Each sector of 512 bytes has either its synced or its present bytes.
    Names     // Each file has the bytes of its last sync, and each directory the entries of its last sync.
  };
  struct Plan {
    bool keepsSynced = false;                 // It must be true for cut() to see synced data.
    std::function<void()> beforeChange = {};  // It runs before each write and sync, on that call's thread.
    Loss loss = Loss::Bytes;
    std::uint64_t seed = 0;  // It chooses the sectors.
  };

  Disk(const std::filesystem::path& directory, Plan plan);
  ~Disk();
  Disk(const Disk&) = delete;
  Disk& operator=(const Disk&) = delete;

  void set(Fault fault) { fault_ = fault; }
  int refused() const { return refused_; }  // Returns how many calls the Fault has failed.
  int syncs() const { return syncs_; }
  // Returns what a power cut at this moment would leave.
  DiskImage cut();

  // The interposed functions call these. A result is an errno, or 0. A negative offset means the descriptor's
  // position.
  static int beforeWrite(int descriptor, off_t offset, std::size_t size, bool syncs);
  static void afterWrite(int descriptor, off_t offset, std::size_t size, bool syncs);
  static int beforeAllocation(int descriptor, off_t end);
  static int syncFile(int descriptor);
  static void syncDirectory(int descriptor);
  static int syncMapping(const void* address);
  static int syncAll();

 private:
  struct Synced {
    OwnedDescriptor descriptor;  // The open descriptor keeps the inode number from being reused.
    DiskImage::File file;
    std::map<std::filesystem::path, ino_t> entries;  // Only a directory has entries.
  };
  struct Change {
    bool writes = false, syncs = false;
    bool grows = false;  // The file needs new blocks.
  };

  template <class Action>
  static int onFile(int descriptor, const Action& action);
  bool holds(const std::string& path) const { return path.starts_with(prefix_); }
  // Returns the errno with which the present fault refuses the change, or 0.
  int change(const Change& what);
  Synced* track(const std::filesystem::path& path, struct stat& now);
  void keepEntries(const std::filesystem::path& directory);
  void addSyncedEntries(DiskImage& image, const std::filesystem::path& name, const Synced& directory) const;
  void keep(const std::string& path, off_t from, off_t to);

  const std::filesystem::path directory_;
  const std::string prefix_;
  const Plan plan_;
  std::atomic<Fault> fault_{Fault::None};
  std::atomic<int> refused_{0}, syncs_{0};
  std::map<ino_t, Synced> synced_;
  Random random_;
};

}  // namespace clusterkit::kit
