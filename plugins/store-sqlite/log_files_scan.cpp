// Opens the log's files, and finds the segments in use, their content, and the end of the log.
#include <algorithm>
#include <charconv>
#include <cstring>

#include "log_files.hpp"
#include "log_records.hpp"

namespace clusterkit::sqlite {

namespace {

constexpr std::string_view prefix = "segment-";

// The number in "segment-7"; 0 for other names.
std::uint64_t parseSegmentNumber(const std::string& name) {
  std::uint64_t number = 0;
  if (!name.starts_with(prefix)) return 0;
  const char* const end = name.data() + name.size();
  const auto [stop, fault] = std::from_chars(name.data() + prefix.size(), end, number);
  return fault == std::errc() && stop == end ? number : 0;
}

}  // namespace

// Follows the frames from the oldest segment in use. Each frame names its predecessor, so the remains of an
// aborted transaction are never mistaken for the transaction that replaced it.
class LogFiles::Replay {
 public:
  // `recordedCommit` is the checksum of the log's commit that the database has recorded, and `step` is the
  // database's newest step.
  Replay(LogFiles& log, std::uint64_t recordedCommit, std::uint64_t step)
      : log_(log), recordedCommit_(recordedCommit), databaseStep_(step) {}

  void readSegments();
  void run();
  // Returns whether committed data is lost. Unless syncing is off, each transaction is durable before the
  // next begins. So a commit beyond the end that is followed by something newer proves earlier damage, while
  // the newest transaction alone may just be incomplete. Frames that an earlier repair has discarded are
  // older than the database's step.
  bool hasLost() const;
  // Adds the highest index, step and hard state of the lost frames to `scan`, and marks their files as
  // suspect.
  void addLost();
  LogScan scan;

 private:
  struct Found {
    SegmentPtr segment;
    std::vector<Frame> frames;  // Never empty.
  };
  struct Transaction {
    std::vector<std::pair<const Found*, const Frame*>> frames;  // the last one is its commit
  };

  void readSegment(const std::filesystem::path& path);
  const Found* oldest() const;
  const Found* next();
  bool continuesAt(std::uint64_t before);
  void follow(const Found& found);
  void take(const Transaction& transaction);
  void takeHard(const Found& found, const Frame& frame);
  template <class Visit>
  void forEachLostFrame(Visit visit) const;

  LogFiles& log_;
  const std::uint64_t recordedCommit_, databaseStep_;
  std::vector<Found> found_;  // by number
  const Found* current_ = nullptr;
  std::uint64_t position_ = 0, chain_ = 0;  // The offset after the last frame read, and its checksum.
  Transaction open_;
  Transaction doubtful_;  // Unknown to the database; valid only if another transaction follows.
  std::vector<std::uint64_t> commits_;
};

void LogFiles::Replay::readSegments() {
  for (const auto& entry : std::filesystem::directory_iterator(log_.directory_)) {
    const std::uint64_t number = parseSegmentNumber(entry.path().filename().string());
    if (number == 0) continue;
    log_.lastPath_ = std::max(log_.lastPath_, number);
    readSegment(entry.path());
  }
  syncFolder(log_.directory_);  // A process may have been killed before the name of its new file was durable.
  std::sort(found_.begin(), found_.end(),
            [](const Found& a, const Found& b) { return a.segment->use.number < b.segment->use.number; });
  log_.lastNumber_ = found_.empty() ? 0 : found_.back().segment->use.number;
}

void LogFiles::Replay::readSegment(const std::filesystem::path& path) {
  SegmentPtr segment = Segment::open(path);
  segment->file.sync();  // see Journal::settle()
  segment->file.dropCached();
  const std::string bytes = segment->file.read(0, segment->size);
  if (std::vector<Frame> frames = framesOf(bytes); !frames.empty()) {
    segment->use = useOf(frames.front());
    found_.push_back({std::move(segment), std::move(frames)});
  } else if (segment->size < log_.segmentBytes_) {
    removeFile(path);  // Its creation was interrupted.
  } else {
    if (bytes.find_first_not_of('\0') != std::string::npos) log_.suspects_.insert(path);
    log_.free_.push_back(std::move(segment));
  }
}

// Returns the oldest segment in use. The number that commits name never decreases, so the highest one is
// current.
const LogFiles::Replay::Found* LogFiles::Replay::oldest() const {
  std::uint64_t number = 0;
  for (const Found& found : found_)
    for (const Frame& frame : found.frames)
      if (frame.kind == FrameKind::Commit) number = std::max(number, frame.first);
  const auto first = std::find_if(found_.begin(), found_.end(),
                                  [&](const Found& f) { return f.segment->use.number == number; });
  return first == found_.end() ? nullptr : &*first;
}

// Returns the newest segment that continues what was read.
const LogFiles::Replay::Found* LogFiles::Replay::next() {
  for (auto found = found_.rbegin(); found != found_.rend(); ++found) {
    if (found->segment->use.number <= current_->segment->use.number) break;
    if (found->frames.front().offset == 0 && continuesAt(found->frames.front().before)) return &*found;
  }
  return nullptr;
}

// Returns whether a segment whose first frame follows the checksum `before` continues the log. If it
// continues at a commit, the frames that were read after that commit are the remains of an aborted
// transaction, and are dropped (README.md, "The log in files").
bool LogFiles::Replay::continuesAt(std::uint64_t before) {
  if (before == chain_) return true;
  const bool followsDoubtfulCommit =
      !doubtful_.frames.empty() && before == doubtful_.frames.back().second->crc;
  const bool followsAcceptedCommit = before == log_.end_.chain;
  if (!followsDoubtfulCommit && !followsAcceptedCommit) return false;
  chain_ = before;
  open_ = {};
  if (!followsDoubtfulCommit) doubtful_ = {};  // The writer has continued without it, so it was rolled back.
  return true;
}

void LogFiles::Replay::run() {
  const Found* const first = oldest();
  if (first != nullptr) chain_ = first->frames.front().before;
  for (const Found* found = first; found != nullptr; found = next()) follow(*found);
  for (Found& found : found_)
    if (std::find(log_.live_.begin(), log_.live_.end(), found.segment) == log_.live_.end())
      log_.free_.push_back(found.segment);
  log_.end_.segments = log_.live_.size();
  if (current_ != nullptr) log_.suspects_.insert(current_->segment->file.path());
}

// Accepts the segment's transactions up to the first frame that does not continue the previous one. Frames
// without a commit stay in `open_`, and are dropped unless the next segment completes them. Such a torn end
// was never reported as durable (README.md, "What damage is found, and what is done").
void LogFiles::Replay::follow(const Found& found) {
  current_ = &found;
  position_ = 0;
  for (const Frame& frame : found.frames) {
    if (frame.offset != position_ || frame.before != chain_) return;
    position_ += spaceOf(frame.size);
    chain_ = frame.crc;
    open_.frames.emplace_back(&found, &frame);
    if (frame.kind != FrameKind::Commit) continue;
    // A transaction that continues a doubtful one proves that the database has committed that one.
    take(std::exchange(doubtful_, {}));
    // A commit that involves the database counts only with the database's commit, which records its checksum.
    const bool isDoubtful = frame.withDatabase != 0 && frame.crc != recordedCommit_;
    if (isDoubtful)
      doubtful_ = std::exchange(open_, {});
    else
      take(std::exchange(open_, {}));
  }
}

void LogFiles::Replay::take(const Transaction& transaction) {
  for (const auto& [found, frame] : transaction.frames) {
    switch (frame->kind) {
      case FrameKind::Begin: log_.live_.push_back(found->segment); break;
      case FrameKind::Hard: takeHard(*found, *frame); break;
      case FrameKind::Cut: log_.cut(frame->first); break;
      case FrameKind::Entries:
        log_.extents_.push_back({frame->first, frame->last, found->segment, frame->offset, frame->size});
        break;
      case FrameKind::Commit:
        scan.lastStep = frame->step;
        commits_.push_back(frame->crc);
        log_.end_.chain = frame->crc;
        log_.end_.position = endOf(*frame);
        break;
    }
  }
}

void LogFiles::Replay::takeHard(const Found& found, const Frame& frame) {
  const std::string body = found.segment->file.read(frame.offset + sizeof frame, frame.size);
  if (body.size() != sizeof(ck_hard_state) || frame.step < scan.hardStep) return;
  std::memcpy(&scan.hard.emplace(), body.data(), body.size());
  scan.hardStep = frame.step;
}

template <class Visit>
void LogFiles::Replay::forEachLostFrame(Visit visit) const {
  const std::uint64_t known = std::max(scan.lastStep, databaseStep_);
  for (const Found& found : found_)
    for (const Frame& frame : found.frames)
      if (frame.step > known) visit(found, frame);
}

bool LogFiles::Replay::hasLost() const {
  const bool lacksRecordedCommit =
      recordedCommit_ != 0 && std::find(commits_.begin(), commits_.end(), recordedCommit_) == commits_.end();
  if (lacksRecordedCommit) return true;
  std::uint64_t oldestLostCommit = UINT64_MAX, newestLostStep = 0;
  forEachLostFrame([&](const Found&, const Frame& frame) {
    if (frame.kind == FrameKind::Commit) oldestLostCommit = std::min(oldestLostCommit, frame.step);
    newestLostStep = std::max(newestLostStep, frame.step);
  });
  return oldestLostCommit < newestLostStep;
}

void LogFiles::Replay::addLost() {
  forEachLostFrame([this](const Found& found, const Frame& frame) {
    scan.highestSeen = std::max(scan.highestSeen, frame.last);
    scan.highestStep = std::max(scan.highestStep, frame.step);
    if (frame.kind == FrameKind::Hard) takeHard(found, frame);
    log_.suspects_.insert(found.segment->file.path());
  });
}

// Keeps the entries that continue `base` without a gap, and drops everything from the first damage on
// (README.md, "What damage is found, and what is done"). It reports damage only if committed data is lost,
// and not for an incomplete newest transaction, which was never reported as durable.
LogScan LogFiles::scan(LogBase base, std::uint64_t step) {
  makeFolder(directory_);
  Replay replay(*this, base.chain, step);
  replay.readSegments();
  replay.run();
  LogScan& scan = replay.scan;
  scan.highestStep = scan.lastStep;

  // A compaction only moves the base, so the segments may still have entries up to it.
  extents_.erase(extents_.begin(), extentOf(base.index + 1));
  const bool lacksFirstEntry = !extents_.empty() && extents_.front().first > base.index + 1;
  if (lacksFirstEntry) extents_.clear();
  end_.base = end_.last = base.index;
  if (!extents_.empty()) end_.last = extents_.back().last;
  for (std::uint64_t index = base.index + 1; index <= end_.last;) {
    const auto slice = read(index, end_.last + 1, Segment::usualSize);
    for (const ck_log_entry& entry : slice->entries) scan.shape.append(entry.index, entry.term);
    index += slice->entries.size();
  }
  scan.highestSeen = end_.last;
  scan.commit = scan.hard ? scan.hard->commit : 0;
  if (lacksFirstEntry || replay.hasLost()) {
    scan.damagedFrom = end_.last + 1;
    replay.addLost();
  }
  return scan;
}

// Copies each suspect file to a name such as "segment-7.damaged".
void LogFiles::keepDamaged() {
  const auto copyOf = [](const std::filesystem::path& file) { return file.string() + ".damaged"; };
  try {
    for (const std::filesystem::path& file : suspects_)
      std::filesystem::copy_file(file, copyOf(file), std::filesystem::copy_options::overwrite_existing);
  } catch (const std::filesystem::filesystem_error&) {
    std::error_code ignored;  // The copies may take the space that the repair needs.
    for (const std::filesystem::path& file : suspects_) std::filesystem::remove(copyOf(file), ignored);
    throw;
  }
}

}  // namespace clusterkit::sqlite
