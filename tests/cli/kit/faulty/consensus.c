/* Faults of a consensus. */
#include <clusterkit/consensus.h>
#include <clusterkit/consensus_engine.h>

#include "wrapper.h"

static const ck_consensus_1* inner;
static const ck_consensus_recovery_1* inner_recovery;
static const ck_consensus_host_1* host;
static const ck_store_1* store;

/* What belongs to the instance of the same place in `made`. */
static struct {
  void* store;
  uint64_t submitted;
  bool stopped;
} nodes[sizeof made / sizeof *made];

static size_t place_of(const void* self_or_store) {
  size_t at = made_count - 1;
  while (made[at].self != self_or_store && nodes[at].store != self_or_store) --at;
  return at;
}

static void report_durable(void* self) {
  if (!nodes[place_of(self)].stopped) inner->on_durable(self, nodes[place_of(self)].submitted, NULL);
}

static ck_status submit(void* store_self, const ck_store_batch* batch, uint64_t seq) {
  const ck_status status = store->submit(store_self, batch, seq);
  if (status != CK_OK || !fault("does-not-wait-for-disk")) return status;
  const size_t at = place_of(store_self);
  nodes[at].submitted = seq;
  real.post(made[at].host.cx, report_durable, made[at].self);
  return CK_OK;
}

static void snap_write(void* store_self, uint64_t handle, uint64_t offset, ck_buf* chunk, ck_token token) {
  if (fault("cuts-snapshots") && chunk->size > 0) --chunk->size;
  store->snap_write(store_self, handle, offset, chunk, token);
}

static const ck_store_1* store_of(void* cx, void** self) {
  static ck_store_1 table;
  store = host->store(cx, self);
  nodes[made_count - 1].store = *self;
  table = *store;
  table.submit = submit;
  table.snap_write = snap_write;
  return &table;
}

static ck_status commit(void* cx, const ck_committed* entries, uint64_t count) {
  if (fault("skips-a-command") && cx == made[2].host.cx && entries[0].epoch > 2 && count > 1)
    ++entries, --count;
  const ck_status status = host->commit(cx, entries, count);
  return fault("ignores-again") ? CK_OK : status;
}

static void role(void* cx, uint32_t is, uint64_t epoch, uint64_t leader) {
  host->role(cx, is, fault("one-epoch") ? 1 : epoch, leader);
}

static void members(void* cx, const ck_member* given, uint64_t count, uint64_t index) {
  ck_member all[8];
  for (uint64_t i = 0; i < count; ++i) {
    all[i] = given[i];
    if (fault("all-are-voters")) all[i].kind = CK_MEMBER_VOTER;
  }
  host->members(cx, all, count, index);
}

static ck_status complete(void* cx, ck_token token, const ck_result* given) {
  ck_result result = *given;
  if (result.status == CK_UNKNOWN && fault("refuses-the-unknown")) result.status = CK_NOT_LEADER;
  if (result.status == CK_UNKNOWN && fault("forgets-proposals")) return CK_OK;
  return real.complete(cx, token, &result);
}

static void own_random(void* cx, void* out, uint64_t bytes) {
  static uint8_t calls;
  real.random(cx, out, bytes);
  *(uint8_t*)out ^= ++calls;
}

static ck_status start(void* self, const ck_cluster_boot* given, ck_error* error) {
  ck_cluster_boot boot = *given;
  if (fault("ignores-cluster-id")) boot.cluster = 1;
  return inner->start(self, &boot, error);
}

static ck_status status_of(void* self, ck_consensus_status* out) {
  const ck_status status = inner->status(self, out);
  if (fault("wrong-status")) ++out->voter_count;
  return status;
}

static void barrier(void* self, ck_token token) {
  ck_consensus_status now = {.size = sizeof now};
  if (fault("leader-reads-alone") && inner->status(self, &now) == CK_OK && now.role == CK_ROLE_LEADER)
    complete_with(cx_of(self), token, CK_OK, now.applied_index);
  else if (fault("follower-reads-alone") && inner->status(self, &now) == CK_OK &&
           now.role == CK_ROLE_FOLLOWER)
    complete_with(cx_of(self), token, CK_OK, now.applied_index);
  else
    inner->barrier(self, token);
}

static void step_down(void* self, uint64_t to, ck_token token) {
  static uint64_t first_call;
  const uint64_t now = real.now(cx_of(self));
  if (first_call == 0) first_call = now;
  const bool early = now - first_call < 5000000000U; /* The first five seconds. */
  if (fault("stays-leader"))
    complete_with(cx_of(self), token, CK_OK, 0);
  else if (fault("never-steps-down") || (fault("steps-down-late") && early))
    complete_with(cx_of(self), token, CK_CONFLICT, 0);
  else
    inner->step_down(self, to, token);
}

static void on_durable(void* self, uint64_t seq, const ck_error* error) {
  if (!fault("does-not-wait-for-disk")) inner->on_durable(self, seq, error);
}

static void stop(void* self, ck_token token) {
  nodes[place_of(self)].stopped = true;
  inner->stop(self, token);
}

static ck_status member_count(void* self, const ck_store_image* image, const ck_log_entry* log,
                              uint64_t log_count, uint64_t* count, ck_error* error) {
  return inner_recovery->member_count(self, image, log, fault("counts-old-members") ? 1 : log_count, count,
                                      error);
}

static ck_status command_of(void* self, const ck_log_entry* entry, ck_span* command, ck_error* error) {
  return fault("finds-no-command") ? CK_NOT_FOUND : inner_recovery->command_of(self, entry, command, error);
}

static ck_status engine_status(void* self, ck_engine_status* out) {
  (void)self;
  out->flags = CK_ENGINE_QUORUM_OUTSIDE;
  out->failover = 1000000000;
  strcpy(out->name, "nothing");
  return CK_OK;
}

static const void* wrap_table(void* self, const char* id) {
  static const ck_consensus_engine_1 engine = {sizeof engine, 0, engine_status};
  static ck_consensus_recovery_1 recovery;
  static ck_consensus_1 table;
  if (strcmp(id, CK_CONSENSUS_ENGINE) == 0) return fault("claims-outside-quorum") ? &engine : NULL;
  if (strcmp(id, CK_CONSENSUS_RECOVERY) == 0) {
    inner_recovery = base->iface(self, id);
    recovery = *inner_recovery;
    recovery.member_count = member_count;
    recovery.command_of = command_of;
    return &recovery;
  }
  if (strcmp(id, CK_CONSENSUS_KIND) != 0) return NULL;
  inner = base->iface(self, id);
  table = *inner;
  table.start = start;
  table.status = status_of;
  table.barrier = barrier;
  table.step_down = step_down;
  table.on_durable = on_durable;
  table.stop = stop;
  return &table;
}

static const void* wrap_upcalls(const void* upcalls) {
  static ck_consensus_host_1 table;
  host = upcalls;
  table = *host;
  table.store = store_of;
  table.commit = commit;
  table.role = role;
  table.members = members;
  return &table;
}

static void wrap_host(ck_host* wrapped) {
  wrapped->complete = complete;
  if (fault("own-randomness")) wrapped->random = own_random;
}

static ck_status wrap_create(const ck_host* wrapped, const ck_config* config, void** self, ck_error* error) {
  return base->create(wrapped, config, self, error);
}
