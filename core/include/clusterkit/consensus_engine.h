/* An optional interface, returned by iface() of a consensus component that keeps its log in an external
 * engine such as etcd or a database. It tells the host what consensus.h cannot.
 *
 * With CK_ENGINE_QUORUM_OUTSIDE, these guarantees replace those of consensus.h about a majority of voters:
 *   - While the engine is available, any single member that reaches it can be elected and commit, whatever
 *     its kind.
 *   - A member holds a lease while it runs and reaches the engine. A dead member's lease expires within
 *     `failover`.
 *   - A leader that hears from fewer than half of the lease holders, itself included, resigns. It does not
 *     campaign until it hears from half of them. Followers need the transport to reach their leader.
 *   - The host adds members with CK_CHANGE_ADD_LEARNER, and never promotes or demotes. It treats
 *     CK_MEMBER_VOTER and CK_MEMBER_LEARNER alike, and also CK_ROLE_FOLLOWER and CK_ROLE_LEARNER.
 *   - The host declares all members to the transport with CK_PEER_ON_DEMAND. Therefore on_peer() does not
 *     show which members are up; a member finds that out by sending a message.
 *   - contact_at of ck_consensus_status is the time of the engine's last response. `active` of ck_progress is
 *     1 while the leader hears from that member, and match_index is the member's applied index.
 *
 * An engine problem is not a plugin failure: start() succeeds, fatal() is not called, and status() reports
 * the problem. The node stays up, serves its local state, and shows the problem in its health. */
#ifndef CLUSTERKIT_CONSENSUS_ENGINE_H
#define CLUSTERKIT_CONSENSUS_ENGINE_H

#include "plugin.h"

#ifdef __cplusplus
extern "C" {
#endif

#define CK_CONSENSUS_ENGINE "clusterkit.consensus.engine/1"
#define CK_CONSENSUS_ENGINE_HOST "clusterkit.consensus.engine.host/1"

/* Flags of ck_engine_status. */
#define CK_ENGINE_QUORUM_OUTSIDE 1u /* the nodes do not vote; constant per instance */
/* holders_out is what the engine reported within the last `failover`. Without this flag, the host declares no
 * node down. A leader must set it while the engine is available; other members may. */
#define CK_ENGINE_HOLDERS_KNOWN 2u
#define CK_ENGINE_WARNING 4u /* writes continue despite the problem */

/* Problem codes. The HTTP API and the metrics show the quoted word, and "other" for an unknown code. */
#define CK_PROBLEM_NONE 0u
#define CK_PROBLEM_OTHER 1u       /* "other" */
#define CK_PROBLEM_UNREACHABLE 2u /* "unreachable": no server of the engine responds */
#define CK_PROBLEM_NO_QUORUM 3u   /* "no_quorum": a server responds, but the engine has lost its majority */
#define CK_PROBLEM_DENIED 4u      /* "denied": password, certificate or permission */
#define CK_PROBLEM_FULL 5u        /* "full": writes fail with CK_NO_SPACE */
#define CK_PROBLEM_NEARLY_FULL 6u /* "nearly_full": with CK_ENGINE_WARNING */
#define CK_PROBLEM_DELETED 7u     /* "deleted": the cluster's data is gone from the engine */
#define CK_PROBLEM_REWOUND 8u     /* "rewound": the engine has an older or another log than this node */
#define CK_PROBLEM_FOREIGN 9u     /* "foreign": the data in the engine belongs to another cluster */
#define CK_PROBLEM_SUPERSEDED 10u /* "superseded": it belongs to another generation of this cluster */
#define CK_PROBLEM_DUPLICATE 11u  /* "duplicate": a copy of this data directory holds the member's lease */

/* The caller sets size, holders_out and holders_capacity, and zeroes the rest. */
typedef struct ck_engine_status {
  uint32_t size, flags; /* CK_ENGINE_* */
  uint32_t problem;     /* CK_PROBLEM_* */
  uint32_t copies;      /* how many disks have a write when it is acknowledged; 0 = unknown */
  uint64_t max_command; /* bytes of the largest command that propose() takes; 0 = no limit below the host's */
  uint64_t failover;    /* ns from the death of a leader until another member can be elected */
  uint64_t used_bytes, quota_bytes; /* of the whole engine; 0 = unknown */
  uint64_t* holders_out; /* caller's array for the members that hold a lease, any order; may be null */
  uint64_t holders_capacity;
  uint64_t holders_count; /* the total, even if the array is too short */
  char name[32];          /* "etcd": [a-z0-9-]+, zero-terminated; constant per instance */
  char text[408];         /* one line that names the engine, the problem and the remedy; no secrets */
} ck_engine_status;
CK_ASSERT_SIZE(ck_engine_status, 512);

typedef struct ck_consensus_engine_1 {
  uint32_t size, flags;
  /* Fills `out` from memory, without blocking, because the host calls it several times per second. The host
   * also calls it between create and start, for name, CK_ENGINE_QUORUM_OUTSIDE, max_command and failover.
   * [loop], before start [ctl] */
  ck_status (*status)(void* self, ck_engine_status* out) CK_NOEXCEPT;
} ck_consensus_engine_1;

/* Flags of ck_local_run. */
/* `clusterkit snapshot restore`, `recover` or a change of the consensus (consensus_swap.h) wrote the store's
 * snapshot, and its log has not grown since. Only such a run may take over the engine's data from an earlier
 * generation or log of its cluster, or start again where the data is gone; a later one supersedes this node.
 * The plugin must therefore make an entry durable in the store as soon as it has taken over. */
#define CK_RUN_RESTORED 1u
/* --check-config: stop() follows start() at once. Nothing may be written to the engine. */
#define CK_RUN_REHEARSAL 2u

typedef struct ck_local_run {
  uint32_t size, flags; /* CK_RUN_* */
  /* `boot` is the restart counter of the data directory, and increases by any amount with every start.
   * `previous_boot` is 0 in the first run. A lease of the local member with the number `previous_boot` is
   * either left from its last run, or held by the original of a copied directory. Only in the second case is
   * the lease still renewed. */
  uint64_t boot, previous_boot;
} ck_local_run;
CK_ASSERT_SIZE(ck_local_run, 24);

/* From ck_host.iface(CK_CONSENSUS_ENGINE_HOST); null on a host that does not know CK_CONSENSUS_ENGINE. */
typedef struct ck_consensus_engine_host_1 {
  uint32_t size, flags;
  /* Fills `out`, whose size the caller sets. It may be called from start() onward, and the result is
   * constant. [loop] */
  ck_status (*local_run)(void* cx, ck_local_run* out) CK_NOEXCEPT;
} ck_consensus_engine_host_1;

/* Is true if both ids belong to one cluster, in any generation. A restore or recovery changes the id. */
#define CK_SAME_CLUSTER(a, b) (((a) >> 32) == ((b) >> 32))

#ifdef __cplusplus
}
#endif
#endif
