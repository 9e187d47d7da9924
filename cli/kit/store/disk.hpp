// The disk under one folder, as the writes and syncs of this process reach it (interposed.cpp). It knows what a power
// cut would leave, and it can be full or fail. One exists at a time. [any]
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

#include "os/owned_descriptor.hpp"

namespace clusterkit::kit {

// A folder after a power cut. Each file has its present name, and the bytes that it had at its last sync.
struct DiskImage {
  struct File {
    off_t size = 0;
    std::map<off_t, std::shared_ptr<const std::string>> blocks;  // by offset; the rest are zeros
  };
  std::map<std::filesystem::path, File> files;  // by relative path; a negative size: a folder

  void writeTo(const std::filesystem::path& folder) const;
};

class Disk {
 public:
  enum class Trouble : std::uint8_t { None, NextSyncFails, NextWriteFails, Full };
  struct Plan {
    bool keepsSynced = false;                 // for cut()
    std::function<void()> beforeChange = {};  // before each write and sync, on its thread
  };

  Disk(const std::filesystem::path& folder, Plan plan);
  ~Disk();
  Disk(const Disk&) = delete;
  Disk& operator=(const Disk&) = delete;

  void set(Trouble trouble) { trouble_ = trouble; }
  int refused() const { return refused_; }  // calls that the trouble has failed
  int syncs() const { return syncs_; }
  DiskImage cut() const;

  // For the interposed functions. Each returns an errno, or 0. A negative offset: the descriptor's position.
  static int beforeWrite(int descriptor, off_t offset, std::size_t size, bool syncs);
  static void afterWrite(int descriptor, off_t offset, std::size_t size, bool syncs);
  static int beforeAllocation(int descriptor, off_t end);
  static int syncFile(int descriptor);
  static int syncMapping(const void* address);
  static int syncAll();

 private:
  struct Synced {
    OwnedDescriptor descriptor;  // keeps the inode's number from being used again
    DiskImage::File file;
  };

  template <class Action>
  static int onFile(int descriptor, const Action& action);
  bool holds(const std::string& path) const { return path.starts_with(prefix_); }
  int change(bool writes, bool syncs, bool grows);
  void keep(const std::string& path, off_t from, off_t to);

  const std::filesystem::path folder_;
  const std::string prefix_;
  const Plan plan_;
  std::atomic<Trouble> trouble_{Trouble::None};
  std::atomic<int> refused_{0}, syncs_{0};
  std::map<ino_t, Synced> synced_;
};

}  // namespace clusterkit::kit
