/* Faults of a transport. */
#include <clusterkit/transport.h>

#include "wrapper.h"

static const ck_transport_1* inner;
static const ck_transport_host_1* host;
static void* deaf_cx; /* the instance that has seen a peer go */
static bool any_lane_full;

static ck_status start(void* self, uint64_t member, char* endpoint, ck_span* key, ck_error* error) {
  static const uint8_t keys[] = "0123456789abcdef";
  const ck_status status = inner->start(self, member, endpoint, key, error);
  if (fault("ignores-keys")) *key = (ck_span){keys + made_count % 8, 8};
  return status;
}

static ck_status set_peers(void* self, const ck_peer* peers, uint64_t count) {
  static ck_peer first; /* of the first instance */
  if (fault("ignores-on-demand") && count > 0 && (peers[0].flags & CK_PEER_ON_DEMAND) != 0) count = 0;
  if (!fault("never-removes") || self != made[0].self || count > 2)
    return inner->set_peers(self, peers, count);
  if (first.member == 0) first = peers[0];
  ck_peer all[3] = {first};
  memcpy(all + 1, peers, count * sizeof *peers);
  return inner->set_peers(self, all, count + 1);
}

/* The kit sends one message a call. */
static ck_status send_message(void* self, const ck_message* given, uint64_t count, uint64_t* accepted) {
  ck_message message = *given;
  if (count != 1) abort();
  if (fault("loses-last-part") && message.part_count > 2) --message.part_count;
  if (fault("ignores-expiry")) message.expires_at = 0;
  if (fault("takes-any-lane")) message.lane %= CK_LANE_COUNT;
  if (fault("never-reconnects") && cx_of(self) == deaf_cx) message.to = UINT64_MAX;
  *accepted = 0;
  if (fault("lanes-block") && any_lane_full) return CK_AGAIN;
  const ck_status status = inner->send(self, &message, 1, accepted);
  any_lane_full = status == CK_AGAIN;
  return status;
}

static ck_status stats(void* self, uint64_t member, ck_peer_stats* out) {
  const ck_status status = inner->stats(self, member, out);
  if (fault("counts-nothing")) out->received = 0;
  return status;
}

static uint64_t max_message(void* self) {
  return inner->max_message(self) + (fault("promises-too-much") ? 1 : 0);
}

static void receive(void* cx, uint64_t from, uint32_t lane, ck_buf* message) {
  static ck_buf held;
  static int count;
  const bool chosen = cx == made[1].host.cx && lane == CK_LANE_LOG;
  if (chosen) ++count;
  ck_buf view = {message->data, message->size, NULL, NULL};
  if (chosen && count == 100 && fault("repeats")) host->recv(cx, from, lane, &view);
  ck_buf half = {message->data, message->size / 2, NULL, NULL};
  if (chosen && count % 100 == 0 && fault("adds-fragments")) host->recv(cx, from, lane, &half);
  if (chosen && count == 100 && fault("reorders"))
    held = *message;
  else
    host->recv(cx, from, lane, message);
  if (chosen && count == 101 && fault("reorders")) host->recv(cx, from, lane, &held);
}

static void peer(void* cx, uint64_t member, int32_t up, const ck_error* why) {
  if (!up) deaf_cx = cx;
  if (up || !fault("never-down")) host->peer(cx, member, up, why);
}

static void writable(void* cx, uint64_t member, uint32_t lane) {
  if (!fault("never-writable")) host->writable(cx, member, lane);
}

static const void* wrap_table(void* self, const char* id) {
  static ck_transport_1 table;
  if (strcmp(id, CK_TRANSPORT_KIND) != 0) return NULL;
  inner = base->iface(self, id);
  table = (ck_transport_1){sizeof table, 0, start, set_peers, send_message, stats, max_message, inner->stop};
  return &table;
}

static const void* wrap_upcalls(const void* upcalls) {
  static const ck_transport_host_1 table = {sizeof table, 0, receive, peer, writable};
  host = upcalls;
  return &table;
}

static void wrap_host(ck_host* wrapped) { (void)wrapped; }

static ck_status wrap_create(const ck_host* wrapped, const ck_config* config, void** self, ck_error* error) {
  return base->create(wrapped, config, self, error);
}
