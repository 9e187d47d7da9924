#include "padded_wal.hpp"

#include <cstdint>
#include <string>
#include <utility>

namespace clusterkit::rocks {

namespace {

using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;

// A multiple of the WAL's blocks of 32 KiB, so the file never ends in what looks like half a header.
constexpr std::uint64_t paddingStep = 256 * 1024;

class PaddedFile : public rocksdb::FSWritableFileOwnerWrapper {
 public:
  using FSWritableFileOwnerWrapper::FSWritableFileOwnerWrapper;

  // The zeros are written first, so that a full disk cannot fail a record that is complete in the file.
  IOStatus Append(const rocksdb::Slice& data, const IOOptions& options, IODebugContext* debug) override {
    const std::uint64_t end = end_ + data.size();
    if (end > padded_) {
      const std::string zeros(paddingStep - end % paddingStep, '\0');
      if (IOStatus status = target()->PositionedAppend(zeros, end, options, debug); !status.ok())
        return status;
      padded_ = end + zeros.size();
    }
    return target()->PositionedAppend(data, std::exchange(end_, end), options, debug);
  }
  IOStatus Append(const rocksdb::Slice& data, const IOOptions& options, const rocksdb::DataVerificationInfo&,
                  IODebugContext* debug) override {
    return Append(data, options, debug);
  }
  // Disables preallocation, which the padding replaces.
  void PrepareWrite(std::size_t, std::size_t, const IOOptions&, IODebugContext*) override {}

 private:
  std::uint64_t end_ = 0, padded_ = 0;
};

class PaddingFileSystem : public rocksdb::FileSystemWrapper {
 public:
  using FileSystemWrapper::FileSystemWrapper;
  const char* Name() const override { return "ClusterKitPaddedWal"; }

  IOStatus NewWritableFile(const std::string& name, const rocksdb::FileOptions& options,
                           std::unique_ptr<rocksdb::FSWritableFile>* file, IODebugContext* debug) override {
    IOStatus status = target()->NewWritableFile(name, options, file, debug);
    if (status.ok() && name.ends_with(".log")) *file = std::make_unique<PaddedFile>(std::move(*file));
    return status;
  }
};

}  // namespace

std::shared_ptr<rocksdb::FileSystem> withPaddedWal(const std::shared_ptr<rocksdb::FileSystem>& files) {
  return std::make_shared<PaddingFileSystem>(files);
}

}  // namespace clusterkit::rocks
