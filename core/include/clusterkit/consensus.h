/* Kind "clusterkit.consensus/1": agrees on one order of commands.
 *
 * Wide enough for Raft and for a backend that hands the log to an outside cluster: index strictly rises but
 * may have gaps; epoch never falls and is the fencing token; a proposal ends OK(index), definitely not done,
 * or CK_UNKNOWN. The store takes consecutive indexes only, and the host counts lag by subtraction, so a consensus that
 * uses the store numbers its entries itself.
 *
 * Promise: all nodes commit the same commands with the same index and epoch, each proposal at most once; an epoch
 * has at most one leader; a committed command survives the power loss of all nodes; a majority of voters that hear
 * each other elects a leader and commits; a member that hears a leader catches up. A consensus whose quorum is outside
 * of the nodes offers the table of consensus_engine.h, which replaces the promise about voters.
 *
 * All calls and upcalls are [loop] unless tagged. */
#ifndef CLUSTERKIT_CONSENSUS_H
#define CLUSTERKIT_CONSENSUS_H

#include "store.h"
#include "transport.h"

#ifdef __cplusplus
extern "C" {
#endif

#define CK_CONSENSUS_KIND "clusterkit.consensus/1"
#define CK_CONSENSUS_HOST "clusterkit.consensus.host/1"

#define CK_ROLE_FOLLOWER 0u
#define CK_ROLE_CANDIDATE 1u
#define CK_ROLE_LEADER 2u
#define CK_ROLE_LEARNER 3u
#define CK_ROLE_REMOVED 4u

#define CK_MEMBER_VOTER 0u
#define CK_MEMBER_LEARNER 1u

typedef struct ck_member {
  uint32_t size, kind; /* CK_MEMBER_* */
  ck_peer peer;
} ck_member;
CK_ASSERT_SIZE(ck_member, 48);

/* The host says RESTART only if the store holds a log entry or a snapshot. So a founder makes one of them durable before
 * it answers the first proposal; otherwise the node refuses its next start as one that has lost its log. */
#define CK_BOOT_NEW 0u     /* a new cluster with the local node as its only voter */
#define CK_BOOT_JOIN 1u    /* empty log; wait for a leader to bring this node in; never campaign before */
#define CK_BOOT_RESTART 2u /* the store holds a past life */

typedef struct ck_cluster_boot {
  uint32_t size, kind;
  uint64_t cluster; /* id, not 0; goes into every message; others' messages are dropped and counted */
  ck_peer local;    /* member, advertised endpoint and key */
  const ck_store_image* image_in;
} ck_cluster_boot;
CK_ASSERT_SIZE(ck_cluster_boot, 64);

#define CK_CHANGE_ADD_LEARNER 0u
#define CK_CHANGE_PROMOTE 1u /* learner -> voter; CONFLICT until it has caught up */
#define CK_CHANGE_DEMOTE 2u  /* voter -> learner */
#define CK_CHANGE_REMOVE 3u
#define CK_CHANGE_UPDATE_PEER 4u /* a new endpoint or key for the same member */

typedef struct ck_member_change {
  uint32_t size, kind; /* CK_CHANGE_* */
  ck_peer peer;        /* only .member for PROMOTE, DEMOTE, REMOVE */
} ck_member_change;
CK_ASSERT_SIZE(ck_member_change, 48);

typedef struct ck_committed {
  uint64_t index, epoch;
  ck_span data;
} ck_committed;
CK_ASSERT_SIZE(ck_committed, 32);

typedef struct ck_progress { /* leader's view of one other member */
  uint32_t size, kind;
  uint64_t member, match_index;
  uint64_t last_contact;         /* ns on the host's clock, 0 = never */
  uint32_t active, snapshotting; /* active: it answers just now; 0 = nobody counts on its vote */
} ck_progress;
CK_ASSERT_SIZE(ck_progress, 40);

typedef struct ck_consensus_status {
  uint32_t size, role;
  uint64_t epoch, leader; /* member, 0 = none known */
  uint64_t commit_index, applied_index, last_index, last_term, durable_index, first_index, snapshot_index,
      config_index;
  uint64_t elected_at; /* host's clock; 0 = no leader known */
  uint64_t member_count, voter_count;
  /* Caller's array; may be null. A leader must fill it: a new node stays `joining` until its match_index is near the
   * commit index. */
  ck_progress* progress_out;
  uint64_t progress_capacity, progress_count;
  /* Host's clock: when a follower last heard a leader; by when a majority had answered the leader, or elected
   * it. 0 = never in this run, or not told. */
  uint64_t contact_at;
} ck_consensus_status;

typedef struct ck_consensus_1 {
  uint32_t size, flags;
  /* The store is open, the transport runs. RESTART with a snapshot: restore() is called before any commit().
   * `clusterkitd --check-config` calls start and then stop in one turn of the loop, on a copy of the store. So start
   * itself writes nothing outside of the node. */
  ck_status (*start)(void* self, const ck_cluster_boot* boot_in, ck_error* error) CK_NOEXCEPT;
  /* Tokens are first .. first+count-1, one per command. OK(value0 = index) is completed when committed and
   * after the commit() upcall that carried it has returned OK. NOT_LEADER(value0 = leader), CANCELLED,
   * AGAIN (too much under way), UNAVAILABLE, NO_SPACE, INVALID (too large): definitely not done. UNKNOWN:
   * possibly done. A command is committed in the epoch in which it was proposed, or never, also if the same node leads
   * again: the host proposes it anew when a later epoch has committed without it. */
  void (*propose)(void* self, const ck_span* commands_in, uint64_t count, ck_token first) CK_NOEXCEPT;
  /* A linearizable read point: OK(value0 = index) means that a state applied up to index contains every write
   * that was acknowledged before this call. Completed once commit() has taken every command up to index.
   * Works on followers too. TIMEOUT, or UNAVAILABLE without a text, means no
   * quorum; with a text another reason; AGAIN: too many are under way. A node that has lost its leadership tells so by
   * role() before a barrier completes with OK: the host renews locks on that answer. */
  void (*barrier)(void* self, ck_token token) CK_NOEXCEPT;
  /* One change at a time: CONFLICT while another is under way. OK(value0 = index) when committed. */
  void (*change_members)(void* self, const ck_member_change* change_in, ck_token token) CK_NOEXCEPT;
  /* Hands leadership to `to`, or to the best voter when 0. OK when another leads; CONFLICT, TIMEOUT. */
  void (*step_down)(void* self, uint64_t to, ck_token token) CK_NOEXCEPT;
  void (*applied)(void* self, uint64_t index) CK_NOEXCEPT; /* opens the window after commit() said AGAIN */
  /* The snapshot with this meta is committed in the store: the log up to it may go. */
  void (*compact)(void* self, const ck_snap_meta* meta_in) CK_NOEXCEPT;
  void (*on_message)(void* self, uint64_t from, uint32_t lane, ck_buf* message_take) CK_NOEXCEPT;
  void (*on_peer)(void* self, uint64_t member, int32_t up) CK_NOEXCEPT;
  void (*on_durable)(void* self, uint64_t upto_seq, const ck_error* error_or_null) CK_NOEXCEPT;
  void (*on_store_writable)(void* self) CK_NOEXCEPT;
  void (*on_transport_writable)(void* self, uint64_t member, uint32_t lane) CK_NOEXCEPT;
  ck_status (*status)(void* self,
                      ck_consensus_status* out) CK_NOEXCEPT; /* [loop] the core publishes copies */
  void (*stop)(void* self, ck_token token) CK_NOEXCEPT;
} ck_consensus_1;

/* Optional, by iface() of a consensus component: what a store means and needs whose node does not run, for
 * `clusterkit recover` and `clusterkit snapshot restore`. The instance is created and never started; nothing is
 * called but this. [ctl] */
#define CK_CONSENSUS_RECOVERY "clusterkit.consensus.recovery/1"

typedef struct ck_consensus_recovery_1 {
  uint32_t size, flags;
  /* The command that an entry of the log holds. NOT_FOUND: it is the consensus' own; CORRUPT. */
  ck_status (*command_of)(void* self, const ck_log_entry* entry_in, ck_span* command_out,
                          ck_error* error) CK_NOEXCEPT;
  /* Voters and learners after this log, committed or not; it continues the snapshot of the image. CORRUPT. */
  ck_status (*member_count)(void* self, const ck_store_image* image_in, const ck_log_entry* log_in,
                            uint64_t log_count, uint64_t* count_out, ck_error* error) CK_NOEXCEPT;
  /* For a store that begins with a snapshot at `index`, of a cluster with this member as its only voter: the
   * config of the snapshot's meta. Valid until the next call or destroy. */
  ck_status (*sole_config)(void* self, uint64_t index, const ck_peer* member_in, ck_span* config_out,
                           ck_error* error) CK_NOEXCEPT;
} ck_consensus_recovery_1;

/* Upcalls, from ck_host.iface(CK_CONSENSUS_HOST). [loop] */
typedef struct ck_consensus_host_1 {
  uint32_t size, flags;
  /* The node's store and transport through checking proxies; null unless the component declared the need.
   * The consensus numbers its own store batches from 1. */
  const ck_store_1* (*store)(void* cx, void** self_out)CK_NOEXCEPT;
  const ck_transport_1* (*transport)(void* cx, void** self_out)CK_NOEXCEPT;
  /* Committed commands in order; spans are borrowed. AGAIN = nothing taken, wait for applied(). */
  ck_status (*commit)(void* cx, const ck_committed* entries_in, uint64_t count) CK_NOEXCEPT;
  void (*role)(void* cx, uint32_t role, uint64_t epoch, uint64_t leader) CK_NOEXCEPT;
  /* The configuration in force (effective when appended). The host declares these to the transport. */
  void (*members)(void* cx, const ck_member* members_in, uint64_t count, uint64_t index) CK_NOEXCEPT;
  /* Write a snapshot of the state applied up to exactly meta->index (the last index given to commit() or an
   * index without command after it) through store.snap_*, then call compact(meta). At most one at a time. */
  void (*snapshot)(void* cx, const ck_snap_meta* meta_in) CK_NOEXCEPT;
  /* Rebuild the state from the store's newest snapshot, then complete the token. Replaces, never merges. */
  void (*restore)(void* cx, const ck_snap_meta* meta_in, ck_token token) CK_NOEXCEPT;
  /* Tokens for the calls that the consensus itself makes on store and transport: `done` runs on the loop. The
   * payload is done's to drop. */
  ck_token (*expect)(void* cx, void (*done)(void* arg, const ck_result* result_take) CK_NOEXCEPT,
                     void* arg) CK_NOEXCEPT;
} ck_consensus_host_1;

#ifdef __cplusplus
}
#endif
#endif
