#include "events/letter_index.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>
#include <charconv>
#include <fstream>
#include <system_error>
#include <utility>

#include "os/replace_file.hpp"

namespace clusterkit {
namespace {

constexpr std::size_t kLetterWriteBytes = std::size_t{64} << 10;
constexpr std::uint64_t kSmallFileBytes = 4096;  // Rewriting one block costs no more than changing it.

[[noreturn]] void failAt(const std::filesystem::path& file, int error) {
  throw std::system_error(error, std::generic_category(), file.string());
}

EventSeq parseLetterSeq(std::string_view line) {
  constexpr std::string_view kBefore = R"(,"event":{"seq":)";
  EventSeq seq;
  if (const std::size_t at = line.find(kBefore); at != std::string_view::npos)
    std::from_chars(line.data() + at + kBefore.size(), line.data() + line.size(), seq.value);
  return seq;
}

OwnedDescriptor openLetters(const std::filesystem::path& file, int flags) {
  OwnedDescriptor descriptor(::open(file.c_str(), flags | O_CLOEXEC));
  if (!descriptor.open()) failAt(file, errno);
  return descriptor;
}

// Reads parts of a file, which is opened for the first one.
struct PartReader {
  const std::filesystem::path& file;
  OwnedDescriptor descriptor = {};

  std::string read(std::uint64_t offset, std::uint64_t size) {
    if (!descriptor.open()) descriptor = openLetters(file, O_RDONLY);
    std::string text(size, ' ');
    const ssize_t got = ::pread(descriptor.get(), text.data(), size, static_cast<off_t>(offset));
    if (got != static_cast<ssize_t>(size)) failAt(file, got < 0 ? errno : EIO);
    return text;
  }
};

}  // namespace

LetterIndex::Version LetterIndex::versionOnDisk() const {
  struct stat status {};
  if (::stat(file_.c_str(), &status) != 0 && errno != ENOENT && errno != ENOTDIR) failAt(file_, errno);
  return {static_cast<std::int64_t>(status.st_ino), status.st_size, status.st_ctim.tv_sec,
          status.st_ctim.tv_nsec};
}

void LetterIndex::refresh() {
  if (isCurrent()) return;
  scanned_ = false;
  version_ = versionOnDisk();
  lines_.clear();
  bySeq_.clear();
  end_ = liveBytes_ = 0;
  if (version_ != Version{}) {
    std::ifstream in(file_);
    for (std::string line; std::getline(in, line) && !in.eof();) add(line += '\n');
    if (!in.eof()) failAt(file_, EIO);
  }
  scanned_ = true;
}

void LetterIndex::add(std::string_view line) {
  if (const std::size_t start = line.find_first_not_of(" \n"); start != std::string_view::npos) {
    bySeq_.emplace(parseLetterSeq(line), lines_.size());
    lines_.push_back({end_ + start, line.size() - start});
    liveBytes_ += lines_.back().size;
  }
  end_ += line.size();
}

void LetterIndex::appended(std::string_view line) {
  version_ = versionOnDisk();
  end_ = static_cast<std::uint64_t>(version_[1]) - line.size();
  add(line);
}

std::uint64_t LetterIndex::count() {
  refresh();
  return bySeq_.size();
}

std::vector<std::string> LetterIndex::newest(std::uint64_t offset, std::uint64_t limit) {
  refresh();
  PartReader reader{file_};
  std::vector<std::string> found;
  std::uint64_t newer = 0;
  for (auto line = lines_.rbegin(); line != lines_.rend() && found.size() < limit; ++line)
    if (line->size != 0 && newer++ >= offset) found.push_back(reader.read(line->offset, line->size - 1));
  return found;
}

std::optional<EventSeq> LetterIndex::firstFrom(EventSeq seq) {
  refresh();
  const auto entry = bySeq_.lower_bound(seq);
  return entry != bySeq_.end() ? std::optional(entry->first) : std::nullopt;
}

std::string LetterIndex::find(EventSeq seq) {
  refresh();
  if (!bySeq_.contains(seq)) return {};
  const Line& line = lines_[std::prev(bySeq_.upper_bound(seq))->second];
  return PartReader{file_}.read(line.offset, line.size - 1);
}

void LetterIndex::erase(EventSeq seq) {
  refresh();
  std::vector<Line> removed;
  while (const auto entry = bySeq_.extract(seq)) {
    removed.push_back(std::exchange(lines_[entry.mapped()], {}));
    liveBytes_ -= removed.back().size;
  }
  if (removed.empty()) return;
  scanned_ = false;  // After a failure, only the file knows what is left.
  if (liveBytes_ <= kSmallFileBytes || liveBytes_ <= end_ / 2) return rewrite();
  for (const Line& line : removed) blank(line);
  version_ = versionOnDisk();
  scanned_ = true;
}

// The line end goes only after the rest is durable, so a power loss cannot join a remnant to the next letter.
void LetterIndex::blank(const Line& line) const {
  const OwnedDescriptor out = openLetters(file_, O_WRONLY);
  const auto writeSpaces = [&](std::uint64_t offset, std::uint64_t size) {
    const ssize_t written =
        ::pwrite(out.get(), std::string(size, ' ').data(), size, static_cast<off_t>(offset));
    if (written != static_cast<ssize_t>(size)) failAt(file_, written < 0 ? errno : EIO);
  };
  writeSpaces(line.offset, line.size - 1);
  if (::fdatasync(out.get()) != 0) failAt(file_, errno);
  writeSpaces(line.offset + line.size - 1, 1);
}

void LetterIndex::compact() {
  refresh();
  if (liveBytes_ != end_) rewrite();
}

void LetterIndex::rewrite() {
  scanned_ = false;
  FileReplacement next(file_,
                       {.exactMode = static_cast<mode_t>(std::filesystem::status(file_).permissions())});
  PartReader reader{file_};
  std::string kept;
  for (const Line& line : lines_) {
    if (line.size != 0) kept += reader.read(line.offset, line.size);
    if (kept.size() >= kLetterWriteBytes) next.write(std::exchange(kept, {}));
  }
  next.write(kept);
  next.commit();
}

}  // namespace clusterkit
