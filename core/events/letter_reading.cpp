// The operator's access to dead letters: lists them, finds one, and removes those that were delivered later.
#include <algorithm>
#include <stdexcept>
#include <utility>

#include "base/base64.hpp"
#include "base/json_body.hpp"
#include "cluster/codec/event_codec.hpp"
#include "events/letter_files.hpp"

namespace clusterkit {
namespace {

constexpr std::string_view kEventField = ",\"event\":";

// Returns the same bytes that the sink received. The event is the last field of the line.
std::string parseEvent(const std::string& line) {
  const std::size_t field = line.find(kEventField);
  if (field == std::string::npos) throw JsonError("event is missing");
  return line.substr(field + kEventField.size(), line.size() - field - kEventField.size() - 1);
}

// Returns the letter as the API shows it. A damaged line becomes an object that says why it is unreadable.
std::string shownLetter(const std::string& line) try {
  const JsonBody letter(line, JsonBody::Names::InOrder);
  JsonText json;
  json.beginObject().field("given_up_at", letter.requiredText("given_up_at"));
  json.field("attempts", letter.requiredNumber("attempts"))
      .field("reason", letter.text("reason").value_or(""));
  return letter.requiredObject("event").write(json.key("event")).endObject().take();
} catch (const JsonError& error) {
  JsonText json;
  return json.beginObject()
      .field("reason", std::string("this line cannot be read: ") + error.what())
      .endObject()
      .take();
}

std::string abridgedLetter(const std::string& line) {
  return JsonText()
      .beginObject()
      .field("reason",
             "this letter has " + std::to_string(line.size()) + " bytes, and only its own node lists it")
      .endObject()
      .take();
}

LetterFiles::Stored storedLetter(const std::string& line) {
  const JsonBody letter(line);
  LetterFiles::Stored stored{nullptr, parseEvent(line),
                             static_cast<std::uint32_t>(letter.requiredNumber("attempts"))};
  auto event = std::make_shared<ClusterEvent>();
  const auto record = fromBase64(letter.text("record").value_or(""));
  if (!record || record->size() <= event->id.size()) return stored;
  std::copy_n(record->begin(), event->id.size(), event->id.begin());
  if (readEvent(std::string_view(*record).substr(event->id.size()), *event)) stored.event = std::move(event);
  return stored;
}

}  // namespace

template <class T, class Work>
void LetterFiles::onWorker(std::string sink, Work work, UniqueFunction<void(Result<T>)> done) {
  auto response = std::make_shared<decltype(done)>(std::move(done));
  const bool taken = workers_.tryRun([&loop = loop_, place = place_, sink = std::move(sink),
                                      work = std::move(work), response] {
    Result<T> result = Failure{};
    try {
      const std::lock_guard lock(place->mutex);
      result = work(place->filesOf(sink));
    } catch (const std::runtime_error& error) {
      result = Failure{Status::Io, error.what()};
    }
    loop.post([place, sink, count = place->tryCount(sink), response, result = std::move(result)]() mutable {
      place->counts[sink].letters = count;
      (*response)(std::move(result));
    });
  });
  if (!taken) loop_.post([response] { (*response)(Failure{Status::Again, "the workers are busy"}); });
}

std::optional<std::uint64_t> LetterFiles::count(const std::string& sink) {
  Count& known = place_->counts[sink];
  if (!std::exchange(known.refreshing, true))
    onWorker<Done>(
        sink, [](Files&) { return Done{}; },
        [place = place_, sink](const Result<Done>&) { place->counts[sink].refreshing = false; });
  return known.letters;
}

void LetterFiles::list(std::string sink, std::uint64_t offset, std::uint64_t limit,
                       UniqueFunction<void(Result<Page>)> done) {
  const auto work = [offset, limit](Files& files) -> Result<Page> {
    Page page{0, {}, files.overwritten};
    for (LetterIndex* file : {&files.newer, &files.older}) {
      for (const std::string& line :
           file->newest(offset - std::min(offset, page.total), limit - page.letters.size()))
        page.letters.push_back(shownLetter(line));
      page.total += file->count();
    }
    return page;
  };
  onWorker(std::move(sink), work, std::move(done));
}

void LetterFiles::listFrom(std::string sink, EventSeq from, std::uint64_t limit,
                           UniqueFunction<void(Result<OrderedPage>)> done) {
  const auto work = [from, limit](Files& files) -> Result<OrderedPage> {
    OrderedPage page{files.count(), files.overwritten, {}, {}};
    std::size_t bytes = 0;
    for (EventSeq seq = from;; seq = EventSeq(seq.value + 1)) {
      const auto older = files.older.firstFrom(seq), newer = files.newer.firstFrom(seq);
      if (!older && !newer) return page;
      const bool isNewer = newer && (!older || *newer <= *older);
      seq = isNewer ? *newer : *older;
      if (page.letters.size() >= limit || bytes >= kMaxPageBytes) {
        page.next = seq;
        return page;
      }
      const std::string line = (isNewer ? files.newer : files.older).find(seq);
      std::string shown = shownLetter(line);
      if (shown.size() > kMaxPageBytes) shown = abridgedLetter(line);
      bytes += shown.size();
      // The number wraps around only in a file that somebody has edited.
      if (!page.letters.emplace(seq, std::move(shown)).second) return page;
    }
  };
  onWorker(std::move(sink), work, std::move(done));
}

void LetterFiles::find(std::string sink, EventSeq seq, UniqueFunction<void(Result<Stored>)> done) {
  const auto work = [sink, seq](Files& files) -> Result<Stored> {
    for (LetterIndex* file : {&files.newer, &files.older})
      if (const std::string line = seq ? file->find(seq) : ""; !line.empty()) return storedLetter(line);
    return Failure{Status::NotFound, "sink '" + sink + "' has no dead letter " + std::to_string(seq.value)};
  };
  onWorker(std::move(sink), work, std::move(done));
}

void LetterFiles::erase(std::string sink, EventSeq seq, UniqueFunction<void(Result<std::uint64_t>)> done) {
  const auto work = [seq](Files& files) -> Result<std::uint64_t> {
    files.older.erase(seq);
    files.newer.erase(seq);
    return files.count();
  };
  onWorker(std::move(sink), work, std::move(done));
}

}  // namespace clusterkit
