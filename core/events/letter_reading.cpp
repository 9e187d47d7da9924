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
void LetterFiles::onWorker(Work work, UniqueFunction<void(Result<T>)> done) {
  auto response = std::make_shared<decltype(done)>(std::move(done));
  const bool taken = workers_.tryRun([&loop = loop_, place = place_, work = std::move(work), response] {
    Result<T> result = Failure{};
    try {
      const std::lock_guard lock(place->mutex);
      result = work(*place);
    } catch (const std::runtime_error& error) {
      result = Failure{Status::Io, error.what()};
    }
    loop.post([response, result = std::move(result)]() mutable { (*response)(std::move(result)); });
  });
  if (!taken) loop_.post([response] { (*response)(Failure{Status::Again, "the workers are busy"}); });
}

void LetterFiles::list(std::string sink, std::uint64_t offset, std::uint64_t limit,
                       UniqueFunction<void(Result<Page>)> done) {
  const auto work = [sink = std::move(sink), offset, limit](Place& place) -> Result<Page> {
    Files& files = place.filesOf(sink);
    Page page{0, {}, files.overwritten};
    for (LetterIndex* file : {&files.newer, &files.older}) {
      for (const std::string& line :
           file->newest(offset - std::min(offset, page.total), limit - page.letters.size()))
        page.letters.push_back(shownLetter(line));
      page.total += file->count();
    }
    return page;
  };
  onWorker(work, std::move(done));
}

void LetterFiles::find(std::string sink, EventSeq seq, UniqueFunction<void(Result<Stored>)> done) {
  const auto work = [sink = std::move(sink), seq](Place& place) -> Result<Stored> {
    Files& files = place.filesOf(sink);
    for (LetterIndex* file : {&files.newer, &files.older})
      if (const std::string line = file->find(seq); !line.empty()) return storedLetter(line);
    return Failure{Status::NotFound, "sink '" + sink + "' has no dead letter " + std::to_string(seq.value)};
  };
  onWorker(work, std::move(done));
}

void LetterFiles::erase(std::string sink, EventSeq seq, UniqueFunction<void(Result<Done>)> done) {
  const auto work = [sink = std::move(sink), seq](Place& place) -> Result<Done> {
    Files& files = place.filesOf(sink);
    files.older.erase(seq);
    files.newer.erase(seq);
    return Done{};
  };
  onWorker(work, std::move(done));
}

}  // namespace clusterkit
