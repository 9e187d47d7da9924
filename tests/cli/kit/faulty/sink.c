/* Faults of a sink. The base is a simple sink; as a clusterkit.sink/1 this runs it on the host's workers. */
#include <clusterkit/sink.h>
#include <poll.h>
#include <stdatomic.h>

#include "wrapper.h"

static const ck_sink_simple_1* inner;
static atomic_bool cancelled;
static volatile size_t peeked;

static bool overlaps(void) {
  static atomic_int inside;
  const bool others = inside++ > 0;
  poll(NULL, 0, 100);
  --inside;
  return others;
}

static ck_status deliver(void* self, const ck_event* event, ck_error* error) {
  if (fault("reads-behind-the-end")) peeked = strlen((const char*)event->json.data);
  if (fault("fixed-buffer") && event->json.size > 65536) abort();
  if (fault("rejects-everything")) return CK_INVALID;
  if (fault("filters") && strcmp(event->type, "node_leave") != 0) return CK_OK;
  if (fault("skips-an-event") && event->seq == 17) return CK_OK;
  if (fault("not-thread-safe") && overlaps()) return CK_INTERNAL;
  const ck_status status = inner->deliver(self, event, error);
  const bool late = event->deadline != 0 && real.now(cx_of(self)) >= event->deadline;
  if (fault("swallows-failures") || (fault("swallows-timeouts") && late)) return CK_OK;
  return status != CK_OK && cancelled && fault("gives-up-at-the-end") ? CK_IO : status;
}

static void cancel(void* self) {
  cancelled = true;
  if (!fault("ignores-cancel")) inner->cancel(self);
}

static uint32_t max_events(void* self) {
  (void)self;
  return 4;
}

/* This is no fault: sink.h allows a batch to end early with progress. */
static ck_status deliver_first(void* self, const ck_event* const* events, uint64_t count, uint64_t* done,
                               ck_error* error) {
  const ck_status status = deliver(self, events[0], error);
  *done = status == CK_OK ? 1 : 0;
  return status == CK_OK && count > 1 ? CK_AGAIN : status;
}

/* One event on its way. */
struct job {
  void* self;
  const ck_event* event;
  uint64_t batch;
  ck_status status;
  ck_error error;
};
static int jobs;
static struct {
  void* self;
  ck_token token;
} stopping;

static void finish_stop(void* unused) {
  (void)unused;
  if (jobs > 0 || stopping.self == NULL) return;
  complete_with(cx_of(stopping.self), stopping.token, CK_OK, 0);
  stopping.self = NULL;
}

static void work(void* arg) {
  struct job* job = arg;
  job->status = deliver(job->self, job->event, &job->error);
}

static void answer(void* arg) {
  struct job* job = arg;
  void* cx = cx_of(job->self);
  const ck_sink_host_1* host = real.iface(cx, CK_SINK_HOST);
  const uint64_t seq = job->event->seq;
  if (job->status == CK_OK)
    host->ack(cx, job->batch, fault("acknowledges-less") ? seq - 1 : seq);
  else
    host->nack(cx, job->batch, seq, fault("drops-on-failure") ? CK_NACK_DROP : CK_NACK_RETRY, &job->error);
  if (fault("answers-twice")) host->ack(cx, job->batch, seq);
  if (fault("reads-after-the-answer")) peeked = job->event->json.size;
  free(job);
  --jobs;
  finish_stop(NULL);
}

static ck_status start(void* self, ck_error* error) {
  (void)self, (void)error;
  return CK_OK;
}

static ck_status deliver_later(void* self, const ck_event* events, uint64_t count, uint64_t batch) {
  struct job* job = malloc(sizeof *job);
  if (job == NULL || count != 1) abort();
  *job = (struct job){self, events, batch, CK_OK, {.size = sizeof(ck_error)}};
  ++jobs;
  if (real.offload(cx_of(self), work, answer, job) != CK_OK) abort();
  return CK_OK;
}

static void stop(void* self, uint64_t deadline, ck_token token) {
  (void)deadline;
  cancel(self);
  stopping.self = self;
  stopping.token = token;
  real.post(cx_of(self), finish_stop, NULL);
}

static const void* wrap_table(void* self, const char* id) {
  static const ck_sink_simple_1 simple = {sizeof simple, 0, deliver, cancel};
  static const ck_sink_1 later = {sizeof later, 0, start, deliver_later, start, stop};
  static const ck_sink_batch_1 batch = {sizeof batch, 0, max_events, deliver_first};
  if (fault("takes-part-of-a-batch") && strcmp(id, CK_SINK_BATCH) == 0) return &batch;
  if (strcmp(id, KIND) != 0) return NULL;
  if (inner == NULL) inner = base->iface(self, CK_SINK_SIMPLE_KIND);
  return strcmp(id, CK_SINK_KIND) == 0 ? (const void*)&later : (const void*)&simple;
}

static const void* wrap_upcalls(const void* upcalls) { return upcalls; }
static void wrap_host(ck_host* wrapped) { (void)wrapped; }

static ck_status wrap_create(const ck_host* wrapped, const ck_config* config, void** self, ck_error* error) {
  return base->create(wrapped, config, self, error);
}
