// C++ SDK for hook sinks: derive from Sink, write one deliver, then CK_SINK(Class, "id", "version",
// "summary"). deliver may block: it runs on the sink's own worker, one event at a time.
#pragma once

#include <type_traits>

#include "plugin.hpp"
#include "sink.h"

namespace clusterkit {

// A view of one event; valid until deliver returns.
class Event {
 public:
  explicit Event(const ck_event& raw) : raw_(raw) {}
  std::uint64_t seq() const { return raw_.seq; }
  // Returns the `id` of the JSON: 32 hexadecimal digits, the same in every attempt and on every node.
  std::string id() const {
    std::string text;
    for (const std::uint8_t byte : raw_.id)
      for (const int digit : {byte >> 4, byte & 15}) text += "0123456789abcdef"[digit];
    return text;
  }
  std::uint64_t index() const { return raw_.index; }
  std::uint64_t epoch() const { return raw_.epoch; }
  std::uint32_t attempt() const { return raw_.attempt; }
  std::string_view type() const { return raw_.type; }
  std::string_view subject() const { return raw_.subject; }
  std::string_view json() const { return view(raw_.json); }
  // When this delivery should have ended, in nanoseconds on the clock of Host::now; 0: never.
  std::uint64_t deadline() const { return CK_HAS(&raw_, deadline) ? raw_.deadline : 0; }
  const ck_event& raw() const { return raw_; }

 private:
  const ck_event& raw_;
};

// What became of a delivery. Whatever deliver throws is a retry with its text, but for an Error with another
// status than CK_RETRY: that is as reject().
struct Verdict {
  ck_status status = CK_OK;
  std::string text;
  std::uint32_t retryAfterMs = 0;  // with retry(): not earlier than this; 0: by the sink's own backoff
};
inline Verdict ack() { return {}; }
inline Verdict retry(std::string why, std::chrono::milliseconds after = {}) {
  return {CK_RETRY, std::move(why), static_cast<std::uint32_t>(after.count())};
}
inline Verdict reject(std::string why) { return {CK_INVALID, std::move(why)}; }  // goes to the dead letters

class Sink {
 public:
  virtual ~Sink() = default;
  virtual Verdict deliver(const Event& event) = 0;
  // The sink ends, with its node or for a reload: a deliver under way on another thread should end soon, by
  // retry() unless it is done. [any]
  virtual void cancel() {}
};

// One or more events in their order, with one deadline. They are valid until deliverBatch returns.
struct SinkBatch {
  std::vector<Event> events;
  std::size_t done = 0;  // A sink that fails may set how many events, from the first, it has delivered.
};

// A sink that takes the waiting events together; see CK_SINK_BATCH. Register it with CK_SINK.
class BatchingSink : public Sink {
 public:
  // ack() acknowledges all events. After any other verdict, the events that are not done come again.
  virtual Verdict deliverBatch(SinkBatch& batch) = 0;
  virtual std::uint32_t maxBatch() const noexcept { return CK_SINK_MAX_BATCH; }
  Verdict deliver(const Event& event) override {
    SinkBatch one{{event}};
    return deliverBatch(one);
  }
};

// An option for a file that the constructor reads. A reload creates the sink again when the file has changed.
constexpr ck_option watchedFileOption(const char* name, const char* help) {
  return {name, CK_TYPE_PATH, CK_OPTION_WATCHED_FILE, nullptr, 0, 0, nullptr, help};
}

namespace sdk {

template <class T>
struct SinkBatchTraits;

template <class T>
struct SinkTraits {
  static ck_status deliver(void* s, const ck_event* event, ck_error* error) noexcept {
    return guardedError<T>(s, error, [&](T& o) { return statusOf(verdictOf(o, Event(*event)), error); });
  }
  static ck_status statusOf(const Verdict& verdict, ck_error* error) {
    if (verdict.status == CK_OK) return CK_OK;
    if (error != nullptr) error->retry_after_ms = verdict.retryAfterMs;
    return setError(error, verdict.status, verdict.text);
  }
  static Verdict verdictOf(T& sink, const Event& event) {
    return retryIfThrown([&] { return sink.deliver(event); });
  }
  // What the author did not think of may pass; only he can say that an event is hopeless.
  template <class Call>
  static Verdict retryIfThrown(const Call& call) {
    try {
      return call();
    } catch (const Error&) {
      throw;
    } catch (const std::exception& e) {
      return retry(e.what());
    } catch (...) {
      return retry("an unknown exception");
    }
  }
  static void cancel(void* s) noexcept {
    guardedVoid<AfterThrow::report, T>(s, [](T& o) { o.cancel(); });
  }
  static constexpr ck_sink_simple_1 table{sizeof(ck_sink_simple_1), 0, deliver, cancel};
  static const void* iface(void*, const char* id) noexcept {
    if constexpr (std::is_base_of_v<BatchingSink, T>) {
      if (std::string_view(id) == CK_SINK_BATCH) return &SinkBatchTraits<T>::table;
    }
    return sdk::iface<T>(CK_SINK_SIMPLE_KIND, table, id);
  }
};

template <class T>
struct SinkBatchTraits {
  static std::uint32_t maxEvents(void* s) noexcept {
    const BatchingSink& sink = static_cast<Instance<T>*>(s)->object;
    return sink.maxBatch();
  }
  static ck_status deliver(void* s, const ck_event* const* events, std::uint64_t count, std::uint64_t* done,
                           ck_error* error) noexcept {
    return guardedError<T>(s, error, [&](BatchingSink& sink) {
      SinkBatch batch;
      const Verdict verdict = SinkTraits<T>::retryIfThrown([&] {
        for (std::uint64_t i = 0; i < count; ++i) batch.events.emplace_back(*events[i]);
        return sink.deliverBatch(batch);
      });
      *done = batch.done;
      return SinkTraits<T>::statusOf(verdict, error);
    });
  }
  static constexpr ck_sink_batch_1 table{sizeof(ck_sink_batch_1), 0, maxEvents, deliver};
};

}  // namespace sdk
}  // namespace clusterkit

#define CK_SINK(Class, id, version, summary) \
  CK_SINGLE_COMPONENT(Class, clusterkit::sdk::SinkTraits, CK_SINK_SIMPLE_KIND, id, version, summary, 0)

// deliver may run on several threads at once: as many as the section's `concurrency` says. Events of one
// subject still come one after the other.
#define CK_CONCURRENT_SINK(Class, id, version, summary)                                              \
  CK_SINGLE_COMPONENT(Class, clusterkit::sdk::SinkTraits, CK_SINK_SIMPLE_KIND, id, version, summary, \
                      CK_COMPONENT_CONCURRENT)
