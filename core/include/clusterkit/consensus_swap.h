/* An optional interface, returned by iface() of a consensus component, by which a running cluster changes to
 * that component.
 *
 * Every node probes its instance while the old consensus still serves. When all probes have succeeded with
 * the same ticket, the old log is sealed. Every node then stores the same snapshot, with the config of
 * first_config() and a term above all earlier ones, and calls start() with CK_BOOT_RESTART. A node that has
 * missed the seal stores a later snapshot of another node instead. The store keeps its named values. The
 * lowest 16 bits of the cluster id rise by 1 with each log, and wrap around. A recovery raises the next 16
 * bits by 1, and sets the lowest at random. A node that has missed a seal or a recovery continues to probe
 * with its earlier id, and such a probe must not invalidate the ticket of a later log.
 *
 * Without this interface, the host uses sole_config() of CK_CONSENSUS_RECOVERY, and the new log depends on
 * one node until that node has added the others. If such a component has an engine, the host tests its
 * options with instances in child processes, on a log of generation 0 of the cluster. An instance that joins
 * this log must report its members, and the real log replaces it by CK_RUN_RESTORED.
 *
 * A component with neither interface gets CK_BOOT_NEW on one node and CK_BOOT_JOIN on the others, with a
 * store that appears empty, and whose log must begin at index 1. The host adds a base to its indexes and
 * epochs. If it has an engine, all nodes get CK_BOOT_JOIN instead, because an instance in a child process has
 * bootstrapped the log before the seal.
 *
 * An instance that joins a log whose only voter it is must be elected. Several nodes may run such an instance
 * at once, so the engine must accept the writes of only one leader. */
#ifndef CLUSTERKIT_CONSENSUS_SWAP_H
#define CLUSTERKIT_CONSENSUS_SWAP_H

#include "consensus.h"

#ifdef __cplusplus
extern "C" {
#endif

#define CK_CONSENSUS_SWAP "clusterkit.consensus.swap/1"

/* --check-config: the probe must leave nothing behind, and `cluster` is any id of the cluster, or 0. */
#define CK_PROBE_REHEARSAL 1u

typedef struct ck_swap_probe {
  uint32_t size, flags; /* CK_PROBE_* */
  uint64_t cluster;     /* the id that start() will get */
  uint64_t max_message; /* bytes that the transport takes; 0 = unknown */
} ck_swap_probe;
CK_ASSERT_SIZE(ck_swap_probe, 24);

typedef struct ck_log_origin {
  uint32_t size, flags;
  uint64_t index; /* of the first snapshot */
  uint64_t ticket;
  const ck_member* members_in; /* at least one is a voter */
  uint64_t member_count;
} ck_log_origin;
CK_ASSERT_SIZE(ck_log_origin, 40);

typedef struct ck_consensus_swap_1 {
  uint32_t size, flags;
  /* Finds out whether a log could begin with this instance's options, and fails with a text otherwise.
   * OK(value0 = ticket): instances that would not share one log, such as those on two different engines, must
   * have different tickets. The host repeats the call, one at a time. CK_CONSENSUS_HOST is not available yet.
   * start() or destroy may follow at any time. [loop] */
  void (*probe)(void* self, const ck_swap_probe* probe_in, ck_token token) CK_NOEXCEPT;
  /* Returns the config for the first snapshot's meta, which is valid until the next call or destroy. The log
   * must be able to begin without any single member, and only once. [loop] */
  ck_status (*first_config)(void* self, const ck_log_origin* origin_in, ck_span* config_out,
                            ck_error* error) CK_NOEXCEPT;
} ck_consensus_swap_1;

#ifdef __cplusplus
}
#endif
#endif
