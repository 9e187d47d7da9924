// The operator's access to dead letters: lists them, finds one, and removes those that were delivered later.
#include <algorithm>
#include <cerrno>
#include <fstream>
#include <system_error>
#include <utility>

#include "base/base64.hpp"
#include "base/json_body.hpp"
#include "cluster/codec/event_codec.hpp"
#include "events/letter_files.hpp"
#include "os/replace_file.hpp"

namespace clusterkit {
namespace {

using LetterPath = std::filesystem::path;

constexpr std::size_t kLetterWriteBytes = std::size_t{64} << 10;
constexpr std::string_view kEventField = ",\"event\":";

// Returns the paths of the sink's two files, the older one first.
std::vector<LetterPath> letterFilesOf(const LetterPath& folder, const std::string& sink) {
  return {folder / (sink + ".1.jsonl"), folder / (sink + ".jsonl")};
}

// Calls `use` for each line, except a last line that a crash has torn. Throws std::system_error.
template <class Use>
void forEachLetter(const LetterPath& file, Use use) {
  if (!std::filesystem::exists(file)) return;
  std::ifstream in(file);
  for (std::string line; std::getline(in, line) && !in.eof();) use(std::move(line));
  if (!in.eof()) throw std::system_error(EIO, std::generic_category(), file.string());
}

bool isLetterOf(const std::string& line, EventSeq seq) {
  return line.find(std::string(kEventField) + "{\"seq\":" + std::to_string(seq.value) + ',') !=
         std::string::npos;
}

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

void eraseLetters(const LetterPath& file, EventSeq seq) {
  bool found = false;
  forEachLetter(file, [&](const std::string& line) { found = found || isLetterOf(line, seq); });
  if (!found) return;
  try {
    FileReplacement next(file,
                         {.exactMode = static_cast<mode_t>(std::filesystem::status(file).permissions())});
    std::string kept;
    forEachLetter(file, [&](const std::string& line) {
      if (!isLetterOf(line, seq)) kept.append(line) += '\n';
      if (kept.size() >= kLetterWriteBytes) next.write(std::exchange(kept, {}));
    });
    next.write(kept);
    next.commit();
  } catch (const ReplaceError& error) {
    if (error.step() != ReplaceError::Step::Write) throw;
    throw std::system_error(EIO, std::generic_category(), error.path().string());
  }
}

}  // namespace

template <class T, class Work>
void LetterFiles::onWorker(Work work, UniqueFunction<void(Result<T>)> done) {
  auto answer = std::make_shared<decltype(done)>(std::move(done));
  const bool taken = workers_.tryRun([&loop = loop_, place = place_, work = std::move(work), answer] {
    Result<T> result = Failure{};
    try {
      const std::lock_guard lock(place->mutex);
      result = work(place->folder);
    } catch (const std::runtime_error& error) {
      result = Failure{Status::Io, error.what()};
    }
    loop.post([answer, result = std::move(result)]() mutable { (*answer)(std::move(result)); });
  });
  if (!taken) loop_.post([answer] { (*answer)(Failure{Status::Again, "the workers are busy"}); });
}

void LetterFiles::list(std::string sink, std::uint64_t offset, std::uint64_t limit,
                       UniqueFunction<void(Result<Page>)> done) {
  const auto work = [sink = std::move(sink), offset, limit](const LetterPath& folder) -> Result<Page> {
    Page page;
    const auto files = letterFilesOf(folder, sink);
    for (const LetterPath& file : files) forEachLetter(file, [&](const std::string&) { ++page.total; });
    std::uint64_t newer = page.total;
    for (const LetterPath& file : files)
      forEachLetter(file, [&](const std::string& line) {
        if (--newer >= offset && newer - offset < limit) page.letters.push_back(shownLetter(line));
      });
    std::reverse(page.letters.begin(), page.letters.end());
    return page;
  };
  onWorker(work, std::move(done));
}

void LetterFiles::find(std::string sink, EventSeq seq, UniqueFunction<void(Result<Stored>)> done) {
  const auto work = [sink = std::move(sink), seq](const LetterPath& folder) -> Result<Stored> {
    std::string newest;
    for (const LetterPath& file : letterFilesOf(folder, sink))
      forEachLetter(file, [&](std::string line) {
        if (isLetterOf(line, seq)) newest = std::move(line);
      });
    if (!newest.empty()) return storedLetter(newest);
    return Failure{Status::NotFound, "sink '" + sink + "' has no dead letter " + std::to_string(seq.value)};
  };
  onWorker(work, std::move(done));
}

void LetterFiles::erase(std::string sink, EventSeq seq, UniqueFunction<void(Result<Done>)> done) {
  const auto work = [sink = std::move(sink), seq](const LetterPath& folder) -> Result<Done> {
    for (const LetterPath& file : letterFilesOf(folder, sink)) eraseLetters(file, seq);
    return Done{};
  };
  onWorker(work, std::move(done));
}

}  // namespace clusterkit
