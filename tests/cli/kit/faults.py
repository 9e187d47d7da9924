"""For each rule the plugins with just one fault that it must find, and a part of the reason that it must give."""
from typing import NamedTuple

from kit import ANY, INPROC, MEMORY, RAFT, SIMPLE_SINK, SINK, SQLITE, Wrapper


class Fault(NamedTuple):
    rule: str
    plugin: Wrapper
    name: str
    reason: str  # a regular expression
    arguments: tuple[str, ...] = ()


# For a fault that keeps the kit waiting in real time.
SOON = ("--timeout", "20s")
# A sanitizer reports a bad access itself, and ends the process.
BAD_ACCESS = "(crashed with SIGSEGV|ended the process with exit code [1-9]\\d*)"

COMMON = [
    Fault("entry", ANY, "other-version", "in its note: .* faulty 1 .* in its entry: .* faulty 2 "),
    Fault("one-symbol", Wrapper("second-symbol", "store-memory"), "", "also exports .*second_symbol"),
    Fault("no-unique-symbols", Wrapper("unique-symbol", "store-memory"), "", "GNU-unique shared_static$"),
    Fault("deterministic-imports", Wrapper("deterministic-with-threads", "store-memory"), "",
          "imports pthread_create$"),
    Fault("tables", ANY, "null-function", "function 9 of the table clusterkit.store/1 is null"),
    Fault("tables", ANY, "any-table", "a table for an unknown id"),
    Fault("create-calls", ANY, "posts-in-create", "create called post"),
    Fault("create-destroy", ANY, "create-leaks-memory", r"left \d+ bytes of the heap"),
    Fault("create-destroy", ANY, "create-leaks-descriptor", r"left \d+ descriptors"),
    Fault("options", ANY, "crashes-at-limit", "with fail_at = '1000000000': the plugin crashed with SIGABRT in create"),
    Fault("options", ANY, "refuses-in-silence",
          "with fail_at = '1000000000': create returned CK_INVALID without a text"),
    Fault("threads", ANY, "timer-off-loop", "called timer_at from another thread than the loop"),
    Fault("tokens", ANY, "completes-twice", "completed a token twice"),
    Fault("tokens", ANY, "never-completes", "stop has completed, and the token of meta_get has not"),
    Fault("tokens", ANY, "keeps-buffer", "did not drop 1 of the buffers"),
    Fault("tokens", ANY, "drops-buffer-twice", "dropped a buffer twice"),
    Fault("quiet-end", ANY, "upcall-after-stop", "called writable after stop had completed"),
    Fault("leaks", ANY, "leaks-thread", r"left \d+ threads"),
    Fault("leaks", ANY, "leaks-descriptor", r"left \d+ descriptors"),
    Fault("leaks", ANY, "leaks-child", r"left \d+ child processes"),
    Fault("two-instances", ANY, "shares-state", r"with a second instance: durable\(\d+\) came, and the last batch is"),
    Fault("two-copies", ANY, "one-copy", r"with a second instance: create returned CK_CONFLICT \(the name is taken\)"),
]

STORES = [
    Fault("store-entries", SQLITE, "wrong-term", r"term_at\(1\) returned the term 3, expected the term 2"),
    Fault("store-entries", MEMORY, "ignores-max-bytes", r"read\(1, 11, 350\) gave 10 entries"),
    Fault("store-truncation", SQLITE, "forgets-truncation",
          "after a truncation from 8: read of entry 8, .* returned CK_OK"),
    Fault("store-values", MEMORY, "never-deletes", "the value 'color' is there, expected none"),
    Fault("store-names", MEMORY, "lists-deleted", "list gave 'gone', and there is no such value"),
    Fault("store-snapshots", MEMORY, "takes-stale-snapshot", "an equal snapshot returned CK_OK, expected CK_STALE"),
    Fault("store-compaction", MEMORY, "forgets-compaction", "after a compaction to 3: read of entry 3, "),
    Fault("store-queue", MEMORY, "never-writable", "for writable, after submit had returned CK_AGAIN"),
    Fault("store-model", MEMORY, "loses-late-values", r"at step \d+: .*the value '"),
    Fault("store-refusals", MEMORY, "takes-gaps", "entries after a gap returned CK_OK, expected CK_INVALID"),
    Fault("store-checksums", MEMORY, "ignores-checksum", "another checksum than announced returned CK_OK"),
    Fault("store-reopen", SQLITE, "drops-vote", r"the hard state's vote is 0, expected \d+"),
    Fault("store-reopen", SQLITE, "drops-hard-state", r"the hard state's term is 0, expected \d+"),
    Fault("store-reopen", Wrapper("store", "store-memory"), "",
          "after a stop after step 2: the hard state's term is 0"),
    Fault("store-in-use", SQLITE, "hides-conflict", "in use returned CK_IO, expected CK_CONFLICT"),
    Fault("store-kill", SQLITE, "durable-before-written",
          r"after SIGKILL in step \d+, with step \d+ reported as durable: "),
    Fault("store-power-loss", SQLITE, "durable-before-written", "after a power cut in step 1, with step 1 reported"),
    Fault("store-power-loss", SQLITE, "never-syncs",
          r"after a power cut in step \d+, with step \d+ reported as durable"),
    Fault("store-failed-sync", SQLITE, "swallows-errors", "after a sync had failed with EIO: the store continued"),
    Fault("store-failed-sync", SQLITE, "never-fatal", "for durable with an error, and fatal", SOON),
    Fault("store-full-disk", SQLITE, "full-is-fatal", "with a full disk: the plugin called fatal"),
    Fault("store-damage", SQLITE, "hides-damage", "a bit of entry 4 was flipped .* tells of no damage"),
    Fault("store-torn-write", SQLITE, "fragile-page", "after a power cut .*CK_CORRUPT"),
    Fault("store-directory-sync", SQLITE, "fragile-page", "after a power cut .*CK_CORRUPT"),
]

TRANSPORTS = [
    Fault("transport-messages", INPROC, "loses-last-part", "a message of 1004 bytes .*, which was not sent so"),
    Fault("transport-order", INPROC, "reorders", "on lane 1 a message arrived after one that was sent later"),
    Fault("transport-order", INPROC, "repeats", "twice, without a reconnect"),
    Fault("transport-largest", INPROC, "promises-too-much", "send returned CK_INVALID, expected CK_OK"),
    Fault("transport-refusals", INPROC, "takes-any-lane", "on an unknown lane returned CK_OK"),
    Fault("transport-back-pressure", INPROC, "never-writable", "for writable, after send had returned CK_AGAIN"),
    Fault("transport-back-pressure", INPROC, "lanes-block", "lane 0, while the bulk lane is full, returned CK_AGAIN"),
    Fault("transport-expiry", INPROC, "ignores-expiry", "had expired before send"),
    Fault("transport-stats", INPROC, "counts-nothing", "messages as received"),
    Fault("transport-peers", INPROC, "never-removes", "a peer that had been removed"),
    Fault("transport-restart", INPROC, "never-reconnects",
          "after start 2 of member 2: waited .* from member 1 to member 2"),
    Fault("transport-up-down", INPROC, "never-down", "that a stopped peer is down"),
    Fault("transport-on-demand", INPROC, "ignores-on-demand", "waited .* from member 1 to member 2"),
    Fault("transport-wrong-key", INPROC, "ignores-keys", "recv gave a message from a node with a wrong key"),
]

SINKS = [
    Fault("sink-answers", SIMPLE_SINK, "reads-behind-the-end", BAD_ACCESS + " in deliver"),
    Fault("sink-answers", SINK, "reads-after-the-answer", BAD_ACCESS + " in the done of offload"),
    Fault("sink-answers", SINK, "answers-twice", "completed event 1 twice"),
    Fault("sink-answers", SINK, "acknowledges-less", "ack names event 0, and its batch has event 1"),
    Fault("sink-delivers", SIMPLE_SINK, "skips-an-event", "acknowledged event 17, and the receiver has not taken it"),
    Fault("sink-delivers", SINK, "skips-an-event", "acknowledged event 17, and the receiver has not taken it"),
    Fault("sink-odd-events", SIMPLE_SINK, "fixed-buffer", "with an event of 1 MiB: the plugin crashed with SIGABRT"),
    Fault("sink-failing-receiver", SIMPLE_SINK, "swallows-failures", "returned 503: the sink acknowledged event 2"),
    Fault("sink-failing-receiver", SINK, "drops-on-failure", "dropped event 2, because its receiver had failed"),
    Fault("sink-slow-receiver", SIMPLE_SINK, "swallows-timeouts", "did not respond: the sink acknowledged event 2"),
    Fault("sink-end", SIMPLE_SINK, "ignores-cancel", "waited 5s for deliver to return", SOON),
    Fault("sink-end", SIMPLE_SINK, "gives-up-at-the-end", "interrupted with CK_IO"),
    Fault("sink-end", SINK, "ignores-cancel", "waited 5s for the token of stop", SOON),
    Fault("sink-acknowledges", SIMPLE_SINK, "rejects-everything", "acknowledged no event, .* with CK_INVALID"),
    Fault("sink-concurrent", SIMPLE_SINK, "not-thread-safe", "with CK_INTERNAL, and its receiver takes every event"),
]

CONSENSUS = [
    Fault("consensus-single", RAFT, "wrong-status", "the voter_count of status is 2, expected 1"),
    Fault("consensus-members", RAFT, "all-are-voters", "to tell that node 4 is a learner"),
    Fault("consensus-step-down", RAFT, "stays-leader", "for a leader in a later epoch"),
    Fault("consensus-step-down", RAFT, "never-steps-down", "in 20 attempts.*the last one returned CK_CONFLICT"),
    Fault("consensus-strangers", RAFT, "ignores-cluster-id", "followed a leader whose cluster has another id"),
    Fault("consensus-recovery", RAFT, "counts-old-members", "the result of member_count is 1, expected 3"),
    Fault("consensus-one-leader", RAFT, "one-epoch", r"node 1 and node \d both lead in epoch 1"),
    Fault("consensus-equal-logs", RAFT, "skips-a-command", "the next command that was committed before is"),
    Fault("consensus-refusals", RAFT, "refuses-the-unknown", "CK_NOT_LEADER"),
    Fault("consensus-refusals", RAFT, "forgets-proposals", "has never completed a token of propose"),
    Fault("consensus-barriers", RAFT, "leader-reads-alone", "was acknowledged before it began"),
    Fault("consensus-barriers", RAFT, "follower-reads-alone", "was acknowledged before it began"),
    Fault("consensus-power-loss", RAFT, "does-not-wait-for-disk",
          "after a power cut of .* that was committed before is"),
    Fault("consensus-back-pressure", RAFT, "ignores-again", "after commit had returned CK_AGAIN"),
    Fault("consensus-snapshots", RAFT, "cuts-snapshots", "with other bytes than the host has written"),
    Fault("consensus-repeats", RAFT, "own-randomness", "two runs from the same seed differ"),
    Fault("consensus-leases", RAFT, "claims-outside-quorum", "the leader to tell that all three members hold a lease"),
    Fault("consensus-one-survivor", RAFT, "claims-outside-quorum", "after a power cut of all nodes but node 3"),
]

ALL = COMMON + STORES + TRANSPORTS + SINKS + CONSENSUS
