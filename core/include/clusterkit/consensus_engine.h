/* Optional, by iface() of a consensus component: the consensus keeps its log in an engine outside of the nodes, such
 * as etcd or a database. The table tells the host what it cannot learn from consensus.h.
 *
 * With CK_ENGINE_QUORUM_OUTSIDE these promises replace those of consensus.h about a majority of voters:
 *   - While the engine serves, any one member that reaches it is elected and commits, whatever its kind.
 *   - A member holds a lease while it runs and reaches the engine. The lease of a dead member ends within `failover`.
 *   - A leader that hears fewer than half of the lease holders, itself included, resigns. It does not campaign until
 *     it hears half of them. Followers need the transport to reach their leader.
 *   - The host adds members by CK_CHANGE_ADD_LEARNER, and never promotes or demotes. The kinds CK_MEMBER_VOTER and
 *     CK_MEMBER_LEARNER mean the same to it, and so do CK_ROLE_FOLLOWER and CK_ROLE_LEARNER.
 *   - The host declares all members to the transport with CK_PEER_ON_DEMAND. So on_peer() does not tell who lives: a
 *     member hears another one by sending it a message.
 *   - contact_at of ck_consensus_status is when the engine last answered. `active` of ck_progress is 1 while the
 *     leader hears that member, and match_index is what the member has applied.
 *
 * A problem of the engine is no failure of the plugin: start() succeeds, fatal() is not called, and status() tells the
 * problem. The node stays up, serves what it has, and shows the problem in its health. */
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
/* holders_out is what the engine said within the last `failover`. Without this flag the host declares no node down.
 * A leader sets it while the engine serves; other members may. */
#define CK_ENGINE_HOLDERS_KNOWN 2u
#define CK_ENGINE_WARNING 4u /* writes go on in spite of the problem */

/* Problems. The word in quotes is what the HTTP API and the metrics show; an unknown code is shown as "other". */
#define CK_PROBLEM_NONE 0u
#define CK_PROBLEM_OTHER 1u       /* "other" */
#define CK_PROBLEM_UNREACHABLE 2u /* "unreachable": no server of the engine answers */
#define CK_PROBLEM_NO_QUORUM 3u /* "no_quorum": a server answers, but the engine has lost its own majority */
#define CK_PROBLEM_DENIED 4u    /* "denied": password, certificate or permission */
#define CK_PROBLEM_FULL 5u      /* "full": writes end with CK_NO_SPACE */
#define CK_PROBLEM_NEARLY_FULL 6u /* "nearly_full": with CK_ENGINE_WARNING */
#define CK_PROBLEM_DELETED 7u     /* "deleted": the cluster's data is gone from the engine */
#define CK_PROBLEM_REWOUND 8u     /* "rewound": the engine has an older or another log than this node */
#define CK_PROBLEM_FOREIGN 9u     /* "foreign": the place in the engine belongs to another cluster */
#define CK_PROBLEM_SUPERSEDED 10u /* "superseded": it belongs to another generation of this cluster */
#define CK_PROBLEM_DUPLICATE 11u  /* "duplicate": a copy of this data folder holds the member's lease */

/* The caller sets size, holders_out and holders_capacity, and zeroes the rest. */
typedef struct ck_engine_status {
  uint32_t size, flags; /* CK_ENGINE_* */
  uint32_t problem;     /* CK_PROBLEM_* */
  uint32_t copies;      /* how many disks have a write when it is answered; 0 = unknown */
  uint64_t max_command; /* bytes of the largest command that propose() takes; 0 = no limit below the host's */
  uint64_t failover;    /* ns from the death of a leader until another member can be elected */
  uint64_t used_bytes, quota_bytes; /* of the whole engine; 0 = unknown */
  uint64_t* holders_out; /* caller's array for the members that hold a lease, any order; may be null */
  uint64_t holders_capacity;
  uint64_t holders_count; /* all of them, also when the array is too short */
  char name[32];          /* "etcd": [a-z0-9-]+, zero-terminated; constant per instance */
  char text[408]; /* of a problem: one line that names the engine, the fault and the remedy; no secret */
} ck_engine_status;
CK_ASSERT_SIZE(ck_engine_status, 512);

typedef struct ck_consensus_engine_1 {
  uint32_t size, flags;
  /* Answers from memory: the host asks several times a second. It also asks between create and start, for name,
   * CK_ENGINE_QUORUM_OUTSIDE, max_command and failover. [loop], before start [ctl] */
  ck_status (*status)(void* self, ck_engine_status* out) CK_NOEXCEPT;
} ck_consensus_engine_1;

/* Flags of ck_local_run. */
/* `clusterkit snapshot restore` or `recover` made the store, and nothing has been added to its log since. Only such a
 * run may take the engine's data over from another generation of its cluster, or begin anew where the data is gone.
 * So the consensus makes an entry durable in the store as soon as it has taken over. */
#define CK_RUN_RESTORED 1u
/* --check-config: stop() follows start() at once. Nothing may be written to the engine. */
#define CK_RUN_REHEARSAL 2u

typedef struct ck_local_run {
  uint32_t size, flags; /* CK_RUN_* */
  /* The restart counter of the data folder. It rises with every start, by any amount. A lease of the local member
   * with the number previous_boot is left from its last run, or is held by the original of a copied folder: only the
   * original renews it. previous_boot is 0 in the first run. */
  uint64_t boot, previous_boot;
} ck_local_run;
CK_ASSERT_SIZE(ck_local_run, 24);

/* From ck_host.iface(CK_CONSENSUS_ENGINE_HOST); null on a host that does not know CK_CONSENSUS_ENGINE. */
typedef struct ck_consensus_engine_host_1 {
  uint32_t size, flags;
  /* From start() on; constant. The caller sets size. [loop] */
  ck_status (*local_run)(void* cx, ck_local_run* out) CK_NOEXCEPT;
} ck_consensus_engine_host_1;

/* A restore or a recovery gives the cluster a new id. True for two ids of one cluster, of any generations. */
#define CK_SAME_CLUSTER(a, b) (((a) >> 32) == ((b) >> 32))

#ifdef __cplusplus
}
#endif
#endif
