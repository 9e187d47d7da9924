// The types that the JSDoc comments name: those of the web UI, then what it reads of the API (docs/openapi.yaml). Not served.

type Props = Record<string, any>;
interface VNode { tag: string; props: Props; children: Child[] }
type Child = VNode | string | number | false | null | undefined | Child[];
type Tone = 'good' | 'warn' | 'bad' | 'info' | 'calm';
type Params = Record<string, string | number | string[] | undefined>;
type Area = 'nodes' | 'values' | 'services' | 'events' | 'admin' | 'groups';

/** Status 0: the node did not answer. */
interface Failure { status: number; code: string; message: string; outcome: string }
interface Resource<T> { data?: T; error?: Failure; at: number }

interface View {
  title: string;
  icon: string;
  /** Who may not read this area does not get the view. */
  area: Area;
  /** The view needs only the routes that a protected cluster serves to other machines. */
  public?: boolean;
  /** The types of events that change what it shows. */
  events: () => string[];
  draw: (...path: string[]) => Child;
}

interface Column<T> {
  title: string;
  cell: (row: T) => Child;
  sort?: (row: T) => string | number;
  /** `number` aligns right, `wide` is left out on a phone, `grow` and `fills` take some or all of the spare space, `shrinks` truncates its link, `buttons` has no visible title. */
  style?: string;
}

interface Question {
  title: string;
  verb: string;
  danger?: boolean;
  body: () => Child;
  ready?: () => boolean;
  /** Gets an Idempotency-Key, and returns what to tell the operator. */
  run: (key: string) => Promise<string>;
}

interface Self { by: string; rules: string[]; expires_at: string | null; protected?: boolean }
interface Status {
  node: { id: string };
  leader: { id: string } | null;
  cluster: { name: string };
  age_ms: number | null;
  serving?: { stalled: boolean; message?: string };
  time: string;
}
interface Member {
  id: string; ip: string; name: string; status: string; zone: string; weight: number; role?: string; last_seen_at: string;
  application?: string; no_partitions?: { reason: string };
}
interface MemberDetail extends Member { version: string; joined_at: string; drain_requested: boolean; transport_address: string }
interface Shares { total_partitions: number; partitions_per_node: Record<string, number>; replicas_per_node: Record<string, number> }
interface DrainCost { partitions_to_move: number; copies_dropped: number; drain_waits_for?: string; live_nodes: number; copies: number; nodes_that_may_fail: number }

interface Subject { subject: string; well: boolean; known: boolean; summary: string; findings: string[]; warnings: string[] }
interface CheckedSink { name: string; state: string; lag: number; last_error: string; kept?: number; dead_letters_stored?: number; retrying?: boolean; failing?: boolean }
interface CheckedNode {
  id: string; answers: boolean; silence: string; problem: string; warnings: string[]; lag: number; sinks: CheckedSink[]; sinks_known: boolean;
  status: string; stall?: string; disk_delay_ms?: number;
}
interface Check { well: boolean; subjects: Subject[]; nodes: CheckedNode[]; age_ms: number }
interface Calls { count: number; time_us: number }
interface Sample { at: string; length_ms: number; entries: number; writes: Calls; reads: Calls; commits: Calls; apply_lag: number; sink_lag: number }

interface Partition {
  id: string; primary_node: string; replica_nodes: string[]; epoch: number; state: string; pinned_to?: string;
  filling?: { node: string }[]; out_of_sync?: string[]; waits_for?: string[];
}
interface KeyOwner { node: string; address: string; in_sync: boolean }
interface Handoff { partition: string; target: string[]; waiting: string[] }
interface PartitionDetail extends Partition { handoff: { started_at: string; target: string[] } | null; planned?: string[] }
interface Plan { plan: number; trigger: string; trigger_node_id: string; started_at: string; partitions_to_move: number; partitions_moved: number }
interface Rebalance {
  state: string;
  rebalance: (Plan & { pending: number; handoffs: Handoff[] }) | null;
  last: (Plan & { outcome: string; finished_at: string }) | null;
}
interface Move { partition: string; from: string[]; to: string[] }
interface Preview { partitions_to_move: number; copies_moved: number; primaries_changed: number; moves: Move[] }
interface Explanation { summary: string; since: string | null; reasons: string[]; waiting: { for: string; since: string | null; remedy: string }[] }
interface OwnerChange { at: string; epoch: number; primary: string; replicas: string[]; cause: string; certain: boolean }
interface Share { primaries: number; copies: number }
interface SimulatedNode { id: string; zone: string; weight: number; change: string; before: Share; after: Share }
interface Simulation { summary: string; findings: string[]; copies_moved: number; moves: Move[]; nodes: SimulatedNode[]; offline: string[]; last_copies: string[] }

interface Group { name: string; kind: string; state: string; partition_count: number; worker_count: number; without_worker: number; releasing: number; by_load: boolean; grace: string; failing?: number; allow_empty?: boolean }
interface GroupWorker { id: string; address: string; zone: string; status: string; drained: boolean; weight: number; ttl: string; grants: number; unconfirmed?: boolean; held_back?: string; max_partitions?: number }
interface Grant { partition: string; state: string; worker: string; epoch: number; next_worker?: string; pinned_to?: string; failing?: boolean; failure?: { count: number; worker: string; reason: string } }
interface GroupMap extends Group { workers: GroupWorker[]; partitions: Grant[]; cursor?: string; splitting_from?: number }
interface Loads { partitions: Record<string, number>; workers: Record<string, number> }

interface Service { service: string; instances: number; passing: number; warning: number; critical: number; tags: string[] }
interface ServiceCheck { id: string; name: string; kind: string; status: string; output: string; notes: string; target?: string; ttl?: string; interval?: string }
interface Instance { service: string; id: string; node: string; address: string; port: number; status: string; tags: string[]; meta: Record<string, string>; checks: ServiceCheck[]; problem: string }

interface KeyEntry { key: string; version: number; size: number; ttl?: string }
/** Version 0: there is no value. `text` is missing for bytes that a text field would change. */
interface Value { version: number; bytes: Uint8Array; text?: string; ttl: string; session: string }
/** `text` has only \n. `chosen`: the user has selected `ends`. `pasted` has the kinds of line ends that were pasted. */
interface Draft { text: string; ends: string; bom: string; ttl: string; chosen?: boolean; pasted: string[]; base: Value }
type FieldEvent = ClipboardEvent & DragEvent & { target: HTMLInputElement & HTMLTextAreaElement };
interface Session { id: string; name: string; node: string; checks: string[]; ttl: string; lock_delay: string; behavior: string }
interface HeldLock { key: string; space: string; session: string; name: string; index: number; size?: number; value?: string }

interface Sink extends CheckedSink {
  name: string; plugin: string; scope: string; state: string; delivered: number; lag: number; attempts: number; isolation: string;
  delivered_total: number; retries_total: number; dead_letters_total: number; last_error: string; crashed_at?: number; last_exit?: string;
  copies?: boolean; kept?: number;
}
interface MissingSink { name: string; lag: number }
interface LoadedPlugin { kind: string; id: string; instance: string; version: string; file: string; state: string }
interface Letter { node: string; seq?: number; given_up_at?: string; attempts?: number; reason: string; event?: ClusterEvent }
interface LetterHolder { id: string; total?: number; silence?: string }
interface Letters { scope: string; total: number; nodes: LetterHolder[]; letters: Letter[]; next?: number }
interface Resent { sent: number; left: number; nodes: LetterHolder[]; last?: number; next?: number; failed?: { seq: number; node: string; message: string; outcome: string } }

/** The other fields depend on the type: docs/reference/events.md. */
interface ClusterEvent { seq: number; type: string; timestamp: string; by?: string; [field: string]: any }
interface EventPage { events: ClusterEvent[]; last_seq: number; oldest_seq: number; history?: EventHistory }
interface EventHistory { seq: number; timestamp: string; older_seq?: number; older_timestamp?: string; older_types?: string }
