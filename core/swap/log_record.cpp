#include "swap/log_record.hpp"

namespace clusterkit {
namespace {

StoreImage adoptedImage(StoreImage image) {
  image.term = image.lastTerm = image.snapshot.term;
  image.votedFor = image.commit = image.flags = 0;
  image.first = image.last = {};
  image.highWater = image.snapshot.index;
  return image;
}

}  // namespace

std::string encodeLogRecord(ClusterId cluster, const LogName& current, const LogName& next) {
  std::string text = hex64(cluster.value);
  for (const LogName* log : {&current, &next})
    if (!log->plugin.empty())
      text += ' ' + std::to_string(log->number) + ' ' + log->plugin + ' ' + std::to_string(log->term);
  return text;
}

void adoptLog(StorePort& store, ClusterId cluster, StoredLog log, StoredLogHandler done) {
  log.image = adoptedImage(log.image);
  log.needsAdoption = false;
  store.putMetaAndTerm(kLogRecordName, encodeLogRecord(cluster, log.name), log.image.term,
                       [log, done = std::move(done)](const CallOutcome& outcome) mutable {
                         if (outcome.ok())
                           done(std::move(log));
                         else
                           done(Failure{outcome.status, outcome.text});
                       });
}

void loadLog(StorePort& store, ClusterId cluster, StoreImage image, StoredLogHandler done) {
  store.getMeta(kLogRecordName, [cluster, image = std::move(image),
                                 done = std::move(done)](Result<std::optional<std::string>> value) mutable {
    if (!value) return done(value.failure());
    const std::optional<LogRecord> record = decodeLogRecord(cluster, value.value().value_or(""));
    if (!record || (!image.last && !image.snapshot.index)) return done(StoredLog{{}, image});
    const auto& [current, next] = *record;
    if (current.plugin.empty())
      return done(
          Failure{Status::Corrupt, std::string("the store's value ") + kLogRecordName + " cannot be read"});
    // A higher term shows that the new consensus has run, so its votes must not be reset.
    if (record->nextHasBegun(image) && image.term >= next.term) return done(StoredLog{next, image});
    if (record->nextHasBegun(image)) return done(StoredLog{next, adoptedImage(image), true});
    if (image.snapshot.term < current.term)
      return done(Failure{Status::Corrupt, "the store has lost the first snapshot of consensus " +
                                               current.plugin +
                                               ": move the data directory aside, and join as a new member"});
    done(StoredLog{current, image});
  });
}

}  // namespace clusterkit
