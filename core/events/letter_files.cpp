#include "events/letter_files.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <utility>

#include "base/base64.hpp"
#include "cluster/codec/event_codec.hpp"
#include "cluster/codec/event_json.hpp"
#include "os/durable_files.hpp"

namespace clusterkit {
namespace {

namespace fs = std::filesystem;

SinkAnswer failedAt(const fs::path& path, int error) {
  return {Status::Io, path.string() + ": " + std::generic_category().message(error), {}};
}

std::string lineOf(const DeadLetters::Letter& letter) {
  JsonText json;
  json.beginObject().field("sink", letter.sink).field("given_up_at", rfc3339(letter.at));
  // The cluster may have forgotten the event by the time somebody sends it again.
  if (const ClusterEvent* event = letter.event.get();
      event != nullptr && !std::holds_alternative<Gap>(event->body))
    json.field("record", toBase64(std::string(event->id.begin(), event->id.end()) + encodeEvent(*event)));
  json.field("attempts", letter.attempts).field("reason", letter.reason);
  std::string line = json.take();
  line += ",\"event\":" + *letter.json + "}\n";
  return line;
}

// A crash may have left the beginning of a letter, and the next one would be a part of that line. Its event was
// not acknowledged, and comes again. `size` becomes that of the whole lines.
int cutTornLine(int fd, off_t& size) {
  char piece[4096];
  off_t whole = size;
  for (bool ended = false; whole > 0 && !ended;) {
    const off_t length = std::min<off_t>(whole, sizeof piece);
    const ssize_t got = ::pread(fd, piece, static_cast<std::size_t>(length), whole - length);
    if (got != length) return got < 0 ? errno : EIO;
    const std::size_t end = std::string_view(piece, static_cast<std::size_t>(length)).rfind('\n');
    ended = end != std::string_view::npos;
    whole -= ended ? length - static_cast<off_t>(end) - 1 : length;
  }
  if (whole != size && ::ftruncate(fd, whole) != 0) return errno;
  size = whole;
  return 0;
}

// Appends and syncs; what was written of a line that did not fit is taken back.
int append(int fd, const std::string& line, off_t size) {
  std::size_t done = 0;
  while (done < line.size()) {
    const ssize_t n = ::write(fd, line.data() + done, line.size() - done);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) {
      const int error = errno;
      return ::ftruncate(fd, size) == 0 ? error : errno;
    }
    done += static_cast<std::size_t>(n);
  }
  return ::fdatasync(fd) == 0 ? 0 : errno;
}

}  // namespace

LetterFiles::LetterFiles(EventLoop& loop, Workers& workers, Log& log, fs::path folder)
    : loop_(loop), workers_(workers), log_(log), place_(std::make_shared<Place>()) {
  place_->folder = std::move(folder);
}

void LetterFiles::keep(Letter letter, Kept kept) {
  auto answer = std::make_shared<Kept>(std::move(kept));
  const bool taken =
      workers_.tryRun([&loop = loop_, &log = log_, place = place_, letter = std::move(letter), answer]() {
        SinkAnswer result = write(*place, log, letter);
        loop.post([place, sink = letter.sink, count = place->tryCount(letter.sink), answer,
                   result = std::move(result)]() mutable {
          place->counts[sink].letters = count;
          (*answer)(std::move(result));
        });
      });
  if (!taken) loop_.post([answer] { (*answer)({Status::Again, "the workers are busy", {}}); });
}

LetterFiles::Files& LetterFiles::Place::filesOf(const std::string& sink) {
  Files fresh{LetterIndex(folder / (sink + ".1.jsonl")), LetterIndex(folder / (sink + ".jsonl"))};
  return files.try_emplace(sink, std::move(fresh)).first->second;
}

// A request for the letters themselves reports the error.
std::optional<std::uint64_t> LetterFiles::Place::tryCount(const std::string& sink) try {
  const std::lock_guard lock(mutex);
  return filesOf(sink).count();
} catch (const std::system_error&) {
  return std::nullopt;
}

void LetterFiles::rotateIfFull(Files& files, Log& log, const std::string& sink) {
  const fs::path& path = files.newer.file();
  const auto isFull = [&path] { return fs::is_regular_file(path) && fs::file_size(path) >= maxBytes; };
  if (isFull()) files.newer.compact();
  if (!isFull()) return;
  const std::uint64_t lost = files.older.count();
  fs::rename(path, files.older.file());
  files.overwritten += lost;
  if (lost != 0) log.error("dead_letters_overwritten", {{"sink", sink}, {"letters", lost}});
}

SinkAnswer LetterFiles::write(Place& place, Log& log, const Letter& letter) try {
  const std::lock_guard lock(place.mutex);
  std::error_code error;
  fs::create_directories(place.folder, error);
  if (error) return failedAt(place.folder, error.value());
  Files& files = place.filesOf(letter.sink);
  const fs::path& path = files.newer.file();
  rotateIfFull(files, log, letter.sink);
  if (!fs::exists(path)) place.synced.erase(letter.sink);
  const bool indexed = files.newer.isCurrent();
  const std::string line = lineOf(letter);
  const int fd = ::open(path.c_str(), O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  if (fd < 0) return failedAt(path, errno);
  struct stat now {};
  int failed = ::fstat(fd, &now) != 0 ? errno : cutTornLine(fd, now.st_size);
  if (failed == 0) failed = append(fd, line, now.st_size);
  ::close(fd);
  if (failed == 0 && indexed) files.newer.appended(line);
  // A file that is there already may be that of a run which ended before this.
  const bool synced = place.synced.contains(letter.sink);
  // A new or renamed file is there after a power loss only once its folder says so, and a new folder once the
  // one above it does.
  if (failed == 0 && !synced) failed = trySync(place.folder);
  if (failed == 0 && !synced) failed = trySync(place.folder.parent_path());
  if (failed == 0) place.synced.insert(letter.sink);
  return failed == 0 ? SinkAnswer{} : failedAt(path, failed);
} catch (const std::system_error& error) {
  return {Status::Io, error.what(), {}};
}

}  // namespace clusterkit
