/* Kinds "clusterkit.sink/1" and "clusterkit.sink.simple/1": told of every event, in order, at least once.
 *
 * sink.simple is one blocking deliver; the host runs it on the sink's own worker and adapts it to sink/1.
 *
 * An event is acknowledged only when its receiver has taken it. One that the receiver refuses, does not answer in
 * time, or that the sink's end interrupts, is not dropped; the last of these is no dead letter either. Events may
 * be large, may come again, and may be of types that a sink does not know. A notice of the sink's own node has seq 0.
 *
 * A create or start that fails with INVALID or UNSUPPORTED stops the node's start. Other failures are retried. */
#ifndef CLUSTERKIT_SINK_H
#define CLUSTERKIT_SINK_H

#include "plugin.h"

#ifdef __cplusplus
extern "C" {
#endif

#define CK_SINK_KIND "clusterkit.sink/1"
#define CK_SINK_SIMPLE_KIND "clusterkit.sink.simple/1"
#define CK_SINK_HOST "clusterkit.sink.host/1"

/* A sink reads these names with ck_config.str, without declaring them. They are null in older hosts. A sink
 * that reads the state from its node does so on sink_start and gap. An event may name what is gone by now. */
#define CK_SINK_NODE_ID "node.id"
#define CK_SINK_NODE_ADDRESS "node.address" /* the node's HTTP API: HOST:PORT, or https://HOST:PORT */
#define CK_SINK_SCOPE "sink.scope"          /* "every" or "leader" */
/* These two are also null in hosts up to 0.7. The first is an address of the HTTP API that works from the node's own
 * machine, in the same form. The second is the path of the CA file that verifies the node; it is empty without TLS, and
 * if the system's CAs apply. A reload that changes the addresses or the path creates the sink again. */
#define CK_SINK_NODE_LOCAL_ADDRESS "node.local_address"
#define CK_SINK_NODE_AUTHORITIES "node.authorities"

/* A flag for an option of CK_TYPE_PATH: a reload creates the sink again if the content of this file has changed. */
#define CK_OPTION_WATCHED_FILE 4u

#define CK_NACK_RETRY 0u
#define CK_NACK_DROP 1u
#define CK_NACK_DEAD_LETTER 2u

typedef struct ck_event {
  uint32_t size, attempt; /* attempt counts from 1 */
  uint64_t seq, index, epoch;
  uint8_t id[16];             /* stable idempotency key */
  const char *type, *subject; /* "node_join", "node-3" */
  int64_t wall_ns;            /* the leader's stamp */
  ck_span json;               /* the whole event as one line of JSON, without the line's end */
  uint64_t deadline; /* when this delivery should have ended, on the clock of ck_host.now; 0 = never */
} ck_event;
CK_ASSERT_SIZE(ck_event, 96);

typedef struct ck_sink_1 {
  uint32_t size, flags;
  ck_status (*start)(void* self, ck_error* error) CK_NOEXCEPT; /* [ctl] */
  /* Events stay valid until acknowledged. AGAIN = busy, the host tries later. [loop] */
  ck_status (*deliver)(void* self, const ck_event* events_in, uint64_t count, uint64_t batch) CK_NOEXCEPT;
  ck_status (*probe)(void* self,
                     ck_error* error) CK_NOEXCEPT; /* optional: self-test before a cut-over [pool] */
  /* Ends the deliveries that are under way, and completes by the deadline. */
  void (*stop)(void* self, uint64_t deadline, ck_token token) CK_NOEXCEPT; /* [loop] */
} ck_sink_1;

/* Upcalls, from ck_host.iface(CK_SINK_HOST). [any] */
typedef struct ck_sink_host_1 {
  uint32_t size, flags;
  /* Every event of the batch up to this one is done with. A batch has one event today; a lower number acknowledges
   * nothing and is a fault. */
  void (*ack)(void* cx, uint64_t batch, uint64_t upto_seq) CK_NOEXCEPT;
  void (*nack)(void* cx, uint64_t batch, uint64_t seq, uint32_t disposition, const ck_error* why) CK_NOEXCEPT;
} ck_sink_host_1;

typedef struct ck_sink_simple_1 {
  uint32_t size, flags;
  /* [pool] OK = done; RETRY, AGAIN, TIMEOUT, CANCELLED, UNAVAILABLE = again later; anything else = dead
   * letter. One call at a time, unless the component has CK_COMPONENT_CONCURRENT. It may block until
   * event_in->deadline; one that blocks on keeps only its own sink waiting, and its late answer still counts.
   * With isolation = process the host ends a plugin that is 2 s late, after the time of its option kill_after, if any.
   * error->retry_after_ms is heeded, also beyond the sink's max_backoff. */
  ck_status (*deliver)(void* self, const ck_event* event_in, ck_error* error) CK_NOEXCEPT;
  /* Optional [any]: the sink ends, with the node or for a reload. Whatever deliver does now should end soon,
   * by CANCELLED unless it is done. Once. */
  void (*cancel)(void* self) CK_NOEXCEPT;
} ck_sink_simple_1;

/* Optional, by iface() of a sink.simple: it takes the events that are waiting in one call. The host never waits to
 * fill a batch, and a crash repeats at most one batch. Gaps, notices, dead letters, replayed events, and all events
 * of a section with concurrency above 1 still go to ck_sink_simple_1.deliver. */
#define CK_SINK_BATCH "clusterkit.sink.batch/1"
#define CK_SINK_MAX_BATCH 1000u          /* events */
#define CK_SINK_MAX_BATCH_BYTES 1048576u /* of JSON, unless the batch has only one event */

typedef struct ck_sink_batch_1 {
  uint32_t size, flags;
  uint32_t (*max_events)(void* self) CK_NOEXCEPT; /* [ctl] once, after create; below 2 = no batches */
  /* [pool] Takes one or more events in their order, with one deadline. OK = all are done. Otherwise the first
   * *done_out are done, which is 0 at the call, and the others come again. After a first "again later" they come
   * together; after a further one, a timeout or a rejection, the next event comes alone. AGAIN with *done_out above 0
   * is progress, and no failure. Only the failure of a batch of one event counts as an attempt or makes a dead letter. */
  ck_status (*deliver)(void* self, const ck_event* const* events_in, uint64_t count, uint64_t* done_out,
                       ck_error* error) CK_NOEXCEPT;
} ck_sink_batch_1;

#ifdef __cplusplus
}
#else

/* A sink in C is three functions, a table of options that ends with {0}, and this line. C++ authors use
 * sink.hpp. ck_status create(const ck_host* host, const ck_config* config, void** self_out, ck_error* error)
 *   ck_status deliver(void* self, const ck_event* event_in, ck_error* error)      one call at a time
 *   void destroy(void* self) */
#define CK_C_SINK(id, version, summary, options, create, deliver, destroy)                            \
  CK_LIBRARY_NOTE(id, version, 0);                                                                    \
  CK_COMPONENT_NOTE(CK_SINK_SIMPLE_KIND, id, version, summary, 0);                                    \
  static const ck_sink_simple_1 ck_table_of_this_file = {sizeof(ck_sink_simple_1), 0, deliver, NULL}; \
  static const void* ck_iface_of_this_file(void* self, const char* wanted) {                          \
    (void)self;                                                                                       \
    return __builtin_strcmp(wanted, CK_SINK_SIMPLE_KIND) == 0 ? &ck_table_of_this_file : NULL;        \
  }                                                                                                   \
  static const ck_component ck_component_of_this_file = {sizeof(ck_component),                        \
                                                         0,                                           \
                                                         CK_SINK_SIMPLE_KIND,                         \
                                                         id,                                          \
                                                         summary,                                     \
                                                         version,                                     \
                                                         options,                                     \
                                                         sizeof(ck_option),                           \
                                                         0,                                           \
                                                         create,                                      \
                                                         ck_iface_of_this_file,                       \
                                                         destroy};                                    \
  static const ck_component* const ck_components_of_this_file[] = {&ck_component_of_this_file, NULL}; \
  CK_EXPORT_ENTRY clusterkit_plugin_v1 = {                                                            \
      sizeof(ck_entry), CK_ABI_MAJOR, CK_ABI_MINOR, 0, 0, 0, id, version, ck_components_of_this_file}

#endif
#endif
