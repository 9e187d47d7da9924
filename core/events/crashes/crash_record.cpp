#include "events/crashes/crash_record.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <fstream>
#include <memory>
#include <sstream>
#include <string_view>
#include <utility>

#include "host/instance/sudden_end.hpp"
#include "os/standard_descriptors.hpp"

namespace clusterkit {

// The signal handler reads this state, so it is never freed. A later sink with the same names reuses it.
struct CrashWatch {
  const std::string directory, file, label, sha256;
  CrashWatch* next = nullptr;
  std::atomic<bool> active{true};
  // There are more slots than the highest concurrency. A free slot holds 0.
  std::array<std::atomic<std::uint64_t>, 64> underWay{};
  std::atomic<std::uint64_t> last{0};
};

namespace {

constinit std::atomic<CrashWatch*> allWatches{nullptr};
constinit thread_local std::uint64_t deliveringSeq = 0;

// CrashWords builds one line without an allocation or a lock, so a signal handler may use it.
class CrashWords {
 public:
  void add(std::string_view word) {
    if (used_ != 0) put(" ");
    put(word);
  }
  void add(std::uint64_t number) {
    char digits[20];
    add(std::string_view(digits, std::to_chars(digits, digits + sizeof digits, number).ptr));
  }
  std::string_view line() {
    put("\n");
    return {bytes_, used_};
  }

 private:
  void put(std::string_view text) { used_ += text.copy(bytes_ + used_, sizeof bytes_ - used_); }

  char bytes_[2048];
  std::size_t used_ = 0;
};

void addEvents(CrashWords& words, const CrashWatch& watch, std::string_view function) {
  // A reload creates the next instance while the current one delivers, so those events are not to blame.
  if (function == "create" || function == "probe") return words.add("after");
  const auto isTaken = [](const auto& seq) { return seq != 0; };
  if (deliveringSeq != 0) {
    words.add("at");
    words.add(deliveringSeq);
  } else if (std::any_of(watch.underWay.begin(), watch.underWay.end(), isTaken)) {
    words.add("at");
    for (const std::uint64_t seq : watch.underWay)
      if (seq != 0) words.add(seq);
  } else {
    words.add("after");
    if (watch.last != 0) words.add(watch.last);
  }
}

void appendCrash(const CrashWatch& watch, std::string_view line) {
  ::mkdir(watch.directory.c_str(), 0700);
  ::close(STDIN_FILENO);  // the sink may have used up all other descriptors
  const int fd = ::open(watch.file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  if (fd >= 0 && ::write(fd, line.data(), line.size()) == std::ssize(line)) return;
  constexpr std::string_view complaint =
      "clusterkit: the sink's crash cannot be noted in the data directory\n";
  writeFatalMessage(complaint);
}

void noteCrash(const CurrentPlugin& at, const char* how) {
  const std::string_view function = at.function != nullptr ? at.function : "";
  // After a reload, the watch belongs to the successor of the instance that is being destroyed.
  if (at.plugin == nullptr || function == "destroy") return;
  const CrashWatch* watch = allWatches;
  while (watch != nullptr && !(watch->active && watch->label == at.plugin)) watch = watch->next;
  if (watch == nullptr) return;
  CrashWords words;
  words.add(watch->sha256);
  words.add(static_cast<std::uint64_t>(::time(nullptr)));
  words.add(how);
  addEvents(words, *watch, function);
  appendCrash(*watch, words.line());
}

}  // namespace

CrashRecord::CrashRecord(EventLoop& loop, Workers& diskWorker, std::filesystem::path file, std::string label,
                         std::string sha256)
    : loop_(loop),
      diskWorker_(diskWorker),
      file_(std::move(file)),
      label_(std::move(label)),
      sha256_(std::move(sha256)) {
  std::error_code error;
  fileMayExist_ = std::filesystem::exists(file_, error) || error;
}

std::error_code CrashRecord::read() {
  std::ifstream in(file_);
  if (!in) return errno == ENOENT ? std::error_code() : std::error_code(errno, std::generic_category());
  std::ostringstream lines;
  lines << in.rdbuf();
  history_ = CrashHistory(lines.str(), sha256_);
  hasCrashes_ = !history_.empty();
  return {};
}

bool CrashRecord::erase(UniqueFunction<void(std::error_code)> removed) {
  history_ = {};
  hasCrashes_ = false;
  if (!std::exchange(fileMayExist_, false)) return false;
  const auto done = std::make_shared<decltype(removed)>(std::move(removed));
  const bool taken = diskWorker_.tryRun([&loop = loop_, file = file_, done] {
    std::error_code error;
    std::filesystem::remove(file, error);
    loop.post([done, error] { (*done)(error); });
  });
  if (!taken) loop_.post([done] { (*done)(std::make_error_code(std::errc::device_or_resource_busy)); });
  return true;
}

void CrashRecord::watch() {
  if (watch_ != nullptr) return;
  listenForSuddenEnd(noteCrash);
  for (watch_ = allWatches; watch_ != nullptr; watch_ = watch_->next) {
    const bool same = watch_->file == file_.native() && watch_->label == label_ && watch_->sha256 == sha256_;
    if (same && !watch_->active.exchange(true)) return;
  }
  watch_ = new CrashWatch{file_.parent_path(), file_, label_, sha256_, allWatches};
  while (!allWatches.compare_exchange_weak(watch_->next, watch_)) {
  }
}

void CrashRecord::unwatch() {
  if (watch_ == nullptr) return;
  for (auto& seq : watch_->underWay) seq = 0;
  watch_->last = 0;
  std::exchange(watch_, nullptr)->active = false;
}

void CrashRecord::begun(EventSeq seq) {
  if (watch_ == nullptr) return;
  watch_->last = seq.value;
  const auto free = std::find(watch_->underWay.begin(), watch_->underWay.end(), std::uint64_t{0});
  if (free != watch_->underWay.end()) *free = seq.value;
}

void CrashRecord::ended(EventSeq seq) {
  if (watch_ == nullptr) return;
  const auto found = std::find(watch_->underWay.begin(), watch_->underWay.end(), seq.value);
  if (found != watch_->underWay.end()) *found = 0;
}

DeliveringEvent::DeliveringEvent(std::uint64_t seq) {
  useCrashStack();
  deliveringSeq = seq;
}

DeliveringEvent::~DeliveringEvent() { deliveringSeq = 0; }

}  // namespace clusterkit
