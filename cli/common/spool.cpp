#include "cli/common/spool.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <cstring>

#include "cli/common/command_line.hpp"
#include "cli/output/descriptor_stream.hpp"
#include "cli/output/printer.hpp"

namespace clusterkit::cli {
namespace {

constexpr std::size_t kMaxSpooledInMemory = 1024 * 1024;

std::string spoolDirectory() {
  const std::string named = variableOfProcess("TMPDIR");
  return named.empty() ? "/tmp" : named;
}

std::string spoolName() { return "a temporary file in " + spoolDirectory(); }

[[noreturn]] void failInSpool() {
  const int error = errno;
  throw StreamError(error, std::generic_category(), spoolName());
}

// Not every file system has O_TMPFILE.
OwnedDescriptor createUnnamedFile() {
  std::string path = spoolDirectory() + "/clusterkit-XXXXXX";
  OwnedDescriptor file(::mkostemp(path.data(), O_CLOEXEC));
  if (!file.open() || ::unlink(path.c_str()) != 0) failInSpool();
  return file;
}

// A record is the number of its fields, and then the length and the bytes of each.
void appendCount(std::string& block, std::size_t count) {
  const auto narrow = static_cast<std::uint32_t>(count);
  block.append(reinterpret_cast<const char*>(&narrow), sizeof narrow);
}

std::size_t takeCount(std::string_view& block) {
  std::uint32_t count = 0;
  std::memcpy(&count, block.data(), sizeof count);
  block.remove_prefix(sizeof count);
  return count;
}

void forEachInBlock(std::string_view block, const std::function<void(Spool::Record)>& take) {
  std::vector<std::string_view> fields;
  while (!block.empty()) {
    fields.resize(takeCount(block));
    for (std::string_view& field : fields) {
      const std::size_t length = takeCount(block);
      field = block.substr(0, length);
      block.remove_prefix(length);
    }
    take(fields);
  }
}

}  // namespace

void Spool::add(Record record) {
  appendCount(newest_, record.size());
  for (const std::string_view field : record) {
    appendCount(newest_, field.size());
    newest_ += field;
  }
  ++size_;
  if (newest_.size() > kMaxSpooledInMemory && !hasFileFailed_) moveToFile();
}

void Spool::moveToFile() try {
  if (!file_.open()) file_ = createUnnamedFile();
  DescriptorStream(file_.get(), spoolName()) << newest_ << std::flush;
  blocks_.push_back(newest_.size());
  newest_.clear();
} catch (const StreamError& error) {
  hasFileFailed_ = true;
  say(std::string(error.what()) + "; using memory instead. TMPDIR names another directory");
}

void Spool::forEach(const std::function<void(Record)>& take) const {
  if (!blocks_.empty() && ::lseek(file_.get(), 0, SEEK_SET) != 0) failInSpool();
  DescriptorStream in(file_.get(), spoolName());
  std::string block;
  for (const std::size_t size : blocks_) {
    block.resize(size);
    if (!in.read(block.data(), static_cast<std::streamsize>(size)))
      throw StreamError(EIO, std::generic_category(), spoolName());
    forEachInBlock(block, take);
  }
  forEachInBlock(newest_, take);
}

}  // namespace clusterkit::cli
