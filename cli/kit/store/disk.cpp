#include "cli/kit/store/disk.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <limits>
#include <mutex>
#include <sstream>
#include <system_error>
#include <utility>

#include "cli/kit/harness/verdict.hpp"

namespace clusterkit::kit {
namespace {

namespace fs = std::filesystem;

constexpr off_t kBlock = 16 << 10;
constexpr off_t kPage = 4096;
constexpr off_t kWholeFile = std::numeric_limits<off_t>::max();

std::atomic<Disk*> theDisk{nullptr};
std::recursive_mutex diskMutex;  // It is recursive, because `beforeChange` may call cut().

std::string linkOf(int descriptor) { return "/proc/self/fd/" + std::to_string(descriptor); }

bool isSynchronous(int descriptor) { return (::fcntl(descriptor, F_GETFL) & O_DSYNC) != 0; }

bool needsNewBlocks(const struct stat& file, off_t end) {
  return end > (file.st_size + kPage - 1) / kPage * kPage;
}

// Returns the inode of each file, and 0 for a directory.
std::map<fs::path, ino_t> listingOf(const fs::path& directory) {
  std::map<fs::path, ino_t> listing;
  std::error_code gone;  // Another thread may rename and remove files.
  for (fs::recursive_directory_iterator at(directory, gone), end; !gone && at != end; at.increment(gone)) {
    struct stat file {};
    if (::lstat(at->path().c_str(), &file) == 0 && (S_ISREG(file.st_mode) || S_ISDIR(file.st_mode)))
      listing[at->path().lexically_relative(directory)] = S_ISREG(file.st_mode) ? file.st_ino : 0;
  }
  return listing;
}

std::string mappedFileAt(const void* address) {
  std::ifstream maps("/proc/self/maps");
  for (std::string line; std::getline(maps, line);) {
    std::uintptr_t from = 0, to = 0;
    char dash = 0;
    std::istringstream(line) >> std::hex >> from >> dash >> to;
    const auto wanted = reinterpret_cast<std::uintptr_t>(address);
    if (from <= wanted && wanted < to) return line.substr(std::min(line.find('/'), line.size()));
  }
  return "";
}

// Replaces the bytes from `from` to `to`, which lie in the block at `start`, by those of the file.
void copyIntoBlock(int descriptor, DiskImage::File& file, off_t start, off_t from, off_t to) {
  static const std::string zeros(kBlock, '\0');
  const auto known = file.blocks.find(start);
  const std::string& before = known != file.blocks.end() ? *known->second : zeros;
  std::string block = to - from == kBlock ? zeros : before;
  if (::pread(descriptor, block.data() + (from - start), static_cast<std::size_t>(to - from), from) < 0)
    conclude(Outcome::Unusable,
             "the kit cannot read a file of the store: " + std::generic_category().message(errno));
  if (block != before) file.blocks[start] = std::make_shared<const std::string>(std::move(block));
}

// Returns the present bytes of a file. Unchanged blocks are shared with `before`.
DiskImage::File presentBytes(int descriptor, off_t size, const DiskImage::File& before) {
  DiskImage::File file{size, {}};
  for (off_t data = 0; (data = ::lseek(descriptor, data, SEEK_DATA)) >= 0 && data < size;) {
    const off_t start = data / kBlock * kBlock;
    if (const auto known = before.blocks.find(start); known != before.blocks.end())
      file.blocks.insert(*known);
    data = start + kBlock;
    copyIntoBlock(descriptor, file, start, start, data);
  }
  return file;
}

// Lets a random part of the unsynced sectors reach the disk. The size reaches it independently of them.
DiskImage::File torn(DiskImage::File file, const DiskImage::File& present, Random& random) {
  constexpr off_t kSector = 512;
  const std::uint64_t share = random.percent(50) ? 50 : 90;
  for (const auto& [start, fresh] : present.blocks) {
    auto& kept = file.blocks[start];
    if (kept == fresh) continue;
    std::string block = kept ? *kept : std::string(kBlock, '\0');
    for (off_t at = 0; at < kBlock && start + at < present.size; at += kSector)
      if (random.percent(share))
        std::copy_n(fresh->begin() + at, std::min(kSector, present.size - start - at), block.begin() + at);
    kept = std::make_shared<const std::string>(std::move(block));
  }
  if (random.percent(share)) file.size = present.size;
  return file;
}

}  // namespace

void DiskImage::writeTo(const fs::path& directory) const {
  for (const auto& [name, file] : files) {
    if (file.size < 0) {
      fs::create_directories(directory / name);
      continue;
    }
    std::ofstream out(directory / name, std::ios::binary);
    for (const auto& [offset, block] : file.blocks) out.seekp(offset) << *block;
    out.close();
    if (!out) conclude(Outcome::Unusable, "the kit cannot write " + (directory / name).string());
    fs::resize_file(directory / name, static_cast<std::uintmax_t>(file.size));
  }
}

Disk::Disk(const fs::path& directory, Plan plan)
    : directory_(fs::canonical(directory)),
      prefix_(directory_.string() + "/"),
      plan_(std::move(plan)),
      random_(plan_.seed) {
  theDisk = this;
}

Disk::~Disk() {
  const std::lock_guard lock(diskMutex);
  theDisk = nullptr;
}

DiskImage Disk::cut() {
  const std::lock_guard lock(diskMutex);
  DiskImage image;
  struct stat now {};
  if (plan_.loss == Loss::Names) {
    if (const Synced* root = track(directory_, now)) addSyncedEntries(image, {}, *root);
    return image;
  }
  auto listing = listingOf(directory_);
  for (int again = 0; again < 100; ++again) {
    const auto before = std::exchange(listing, listingOf(directory_));
    if (before == listing) break;
  }
  for (const auto& [name, inode] : listing) {
    const auto known = synced_.find(inode);
    image.files[name] =
        known != synced_.end() ? known->second.file : DiskImage::File{inode == 0 ? -1 : 0, {}};
    if (plan_.loss != Loss::Sectors || inode == 0) continue;
    if (const Synced* one = track(directory_ / name, now))
      image.files[name] =
          torn(one->file, presentBytes(one->descriptor.get(), now.st_size, one->file), random_);
  }
  return image;
}

void Disk::addSyncedEntries(DiskImage& image, const fs::path& name, const Synced& directory) const {
  for (const auto& [entry, inode] : directory.entries) {
    image.files[name / entry] = synced_.at(inode).file;
    addSyncedEntries(image, name / entry, synced_.at(inode));
  }
}

// Returns null if the path is gone, or is neither a file nor a directory.
Disk::Synced* Disk::track(const fs::path& path, struct stat& now) {
  if (::stat(path.c_str(), &now) != 0 || (!S_ISREG(now.st_mode) && !S_ISDIR(now.st_mode))) return nullptr;
  Synced& one = synced_[now.st_ino];
  if (!one.descriptor.open()) one.descriptor = OwnedDescriptor(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (S_ISDIR(now.st_mode)) one.file.size = -1;
  return &one;
}

void Disk::keepEntries(const fs::path& directory) {
  struct stat now {};
  Synced* const synced = plan_.loss == Loss::Names ? track(directory, now) : nullptr;
  if (synced == nullptr) return;
  synced->entries.clear();
  std::error_code gone;
  for (fs::directory_iterator at(directory, gone), end; !gone && at != end; at.increment(gone))
    if (track(at->path(), now) != nullptr) synced->entries[at->path().filename()] = now.st_ino;
}

// This reads the file instead of replaying the writes, and so also finds what came by stdio or through a
// mapping.
void Disk::keep(const std::string& path, off_t from, off_t to) {
  struct stat now {};
  Synced* const synced = plan_.keepsSynced ? track(path, now) : nullptr;
  if (synced == nullptr) return;
  auto& [descriptor, file, entries] = *synced;
  if (to != kWholeFile) {
    file.size = std::max(file.size, to);
    for (off_t start = from / kBlock * kBlock; start < to; start += kBlock)
      copyIntoBlock(descriptor.get(), file, start, std::max(from, start), std::min(to, start + kBlock));
    return;
  }
  file = presentBytes(descriptor.get(), now.st_size, file);
}

int Disk::change(const Change& what) {
  if (plan_.beforeChange) plan_.beforeChange();
  const Fault fault = fault_;
  const bool fails =
      (fault == Fault::NextSyncFails && what.syncs) || (fault == Fault::NextWriteFails && what.writes);
  if (fails) fault_ = Fault::None;
  if (fails || (fault == Fault::Full && what.grows)) {
    ++refused_;
    return fails ? EIO : ENOSPC;
  }
  syncs_ += what.syncs ? 1 : 0;
  return 0;
}

// Only regular files take the lock, because a signal handler may write to a pipe.
template <class Action>
int Disk::onFile(int descriptor, const Action& action) {
  struct stat file {};
  if (theDisk == nullptr || ::fstat(descriptor, &file) != 0 || !S_ISREG(file.st_mode)) return 0;
  const std::lock_guard lock(diskMutex);
  Disk* disk = theDisk;
  std::error_code closed;
  return disk != nullptr && disk->holds(fs::read_symlink(linkOf(descriptor), closed)) ? action(*disk, file)
                                                                                      : 0;
}

int Disk::beforeWrite(int descriptor, off_t offset, std::size_t size, bool syncs) {
  return onFile(descriptor, [&](Disk& disk, const struct stat& file) {
    const bool appends = (::fcntl(descriptor, F_GETFL) & O_APPEND) != 0;
    const off_t start = appends ? file.st_size : offset >= 0 ? offset : ::lseek(descriptor, 0, SEEK_CUR);
    return disk.change({.writes = true,
                        .syncs = syncs || isSynchronous(descriptor),
                        .grows = needsNewBlocks(file, start + static_cast<off_t>(size))});
  });
}

void Disk::afterWrite(int descriptor, off_t offset, std::size_t size, bool syncs) {
  onFile(descriptor, [&](Disk& disk, const struct stat&) {
    if (!syncs && !isSynchronous(descriptor)) return 0;
    const off_t end = offset >= 0 ? offset + static_cast<off_t>(size) : ::lseek(descriptor, 0, SEEK_CUR);
    disk.keep(linkOf(descriptor), end - static_cast<off_t>(size), end);
    return 0;
  });
}

int Disk::beforeAllocation(int descriptor, off_t end) {
  return onFile(descriptor, [&](Disk& disk, const struct stat& file) {
    return disk.change({.grows = needsNewBlocks(file, end)});
  });
}

int Disk::syncFile(int descriptor) {
  return onFile(descriptor, [&](Disk& disk, const struct stat&) {
    const int error = disk.change({.syncs = true});
    if (error == 0) disk.keep(linkOf(descriptor), 0, kWholeFile);
    return error;
  });
}

void Disk::syncDirectory(int descriptor) {
  const std::lock_guard lock(diskMutex);
  Disk* disk = theDisk;
  std::error_code closed;
  const fs::path path = fs::read_symlink(linkOf(descriptor), closed);
  if (disk != nullptr && disk->holds(path.string() + "/")) disk->keepEntries(path);
}

int Disk::syncMapping(const void* address) {
  const std::lock_guard lock(diskMutex);
  Disk* disk = theDisk;
  const std::string path = disk != nullptr ? mappedFileAt(address) : "";
  if (disk == nullptr || !disk->holds(path)) return 0;
  const int error = disk->change({.syncs = true});
  if (error == 0) disk->keep(path, 0, kWholeFile);
  return error;
}

int Disk::syncAll() {
  const std::lock_guard lock(diskMutex);
  Disk* disk = theDisk;
  if (disk == nullptr) return 0;
  if (const int error = disk->change({.syncs = true}); error != 0) return error;
  for (const auto& [name, inode] : listingOf(disk->directory_))
    inode != 0 ? disk->keep(disk->directory_ / name, 0, kWholeFile)
               : disk->keepEntries(disk->directory_ / name);
  disk->keepEntries(disk->directory_);
  return 0;
}

}  // namespace clusterkit::kit
