#include "config/settings_schema.hpp"

#include <clusterkit/plugin.hpp>

#include "cluster/settings/cluster_options.hpp"
#include "cluster/settings/policy_options.hpp"
#include "options/written_value.hpp"
#include "placement/partition_id.hpp"

namespace clusterkit {
namespace {

constexpr std::int64_t kMillisecond = 1'000'000;
constexpr std::int64_t kSecond = 1000 * kMillisecond;
constexpr std::int64_t kHour = 3600 * kSecond;
constexpr std::int64_t kKiB = 1024;
constexpr std::int64_t kMiB = 1024 * kKiB;
constexpr std::int64_t kGiB = 1024 * kMiB;

// Its part of the node can be changed while it runs (running_node_reload.cpp).
constexpr ck_option reloadable(ck_option row) {
  row.flags |= CK_OPTION_RELOADABLE;
  return row;
}

constexpr ck_option kNode[] = {
    withoutBlanks(requiredOption("id", CK_TYPE_STRING, "Stable name of this node, unique in the cluster")),
    reloadable(option("name", CK_TYPE_STRING, nullptr, "Name for people; the id if not set")),
    option("data_dir", CK_TYPE_PATH, nullptr,
           "Folder of this node's data; clusterkit-data/<id> in the working folder if not set"),
    reloadable(
        option("zone", CK_TYPE_STRING, "", "Failure zone: copies of a partition are spread over zones")),
    reloadable(option("weight", CK_TYPE_INT, "1",
                      "Share of the partitions relative to other nodes; 0 owns nothing", 0, 1'000'000)),
    reloadable(
        option("leave_on_stop", CK_TYPE_BOOL, "false",
               "A clean stop moves the partitions to other nodes and takes this node out of the cluster")),
    reloadable(option("leave_timeout", CK_TYPE_DURATION, "5s",
                      "Longest time for leave_on_stop; after it the node stops and stays a member. With "
                      "rebalance.handoff = acknowledged or safe, other nodes copy the data in this time",
                      100 * kMillisecond, kHour)),
    endOfOptions};

constexpr ck_option kHttp[] = {
    withoutBlanks(requiredOption("listen", CK_TYPE_STRING,
                                 "host:port of the HTTP API; a bare :8080 means 127.0.0.1:8080")),
    withoutBlanks(option(
        "advertise", CK_TYPE_STRING, nullptr,
        "host:port that others reach this node by; listen if not set, required if listen is a wildcard")),
    choiceOption("ip_format", "address|port", "address",
                 "How GET /cluster writes the ip of a node: host:port, or only :port for clients of the Go "
                 "library; docs/go-library.md says what else these need"),
    reloadable(withoutBlanks(option(
        "allowed_hosts", CK_TYPE_LIST, "",
        "Host names that a request may carry, against DNS rebinding; addresses, localhost and the name in "
        "advertise always pass; none: all"))),
    reloadable(
        option("tls_certificate", CK_TYPE_PATH, nullptr,
               "PEM file with this node's certificate and those between it and its authority; with it, "
               "clients have to use TLS. Changed files are used within a second")),
    reloadable(option("tls_key", CK_TYPE_PATH, nullptr, "PEM file with the key of tls_certificate")),
    reloadable(
        option("tls_authorities", CK_TYPE_PATH, nullptr,
               "PEM file with the authorities that sign the certificates of nodes and clients; those of "
               "the system if not set")),
    reloadable(choiceOption("tls_clients", "none|optional|required", "none",
                            "Whether clients show a certificate, signed by one of tls_authorities")),
    reloadable(option("also_plain", CK_TYPE_BOOL, "false",
                      "Whether clients without TLS are served, too: while a running cluster takes up TLS")),
    option("threads", CK_TYPE_INT, "1",
           "Threads that serve clients; more than 1 help only with reads, on a machine with idle cores", 1,
           64),
    reloadable(option("max_target_size", CK_TYPE_SIZE, "16KiB", "Longest request target", 256, kMiB)),
    reloadable(option("max_header_size", CK_TYPE_SIZE, "8KiB", "All header lines of a request together", kKiB,
                      kMiB)),
    reloadable(option("max_headers", CK_TYPE_INT, "100", "Header lines of a request", 10, 10'000)),
    reloadable(option("max_body_size", CK_TYPE_SIZE, "2MiB", "Longest request body", kKiB, 64 * kMiB)),
    reloadable(option("max_connections", CK_TYPE_INT, "4096", "Open connections", 1, 1'000'000)),
    reloadable(option("max_connections_per_source", CK_TYPE_INT, "1024",
                      "Open connections per client address", 1, 1'000'000)),
    reloadable(option("max_body_memory", CK_TYPE_SIZE, "256MiB", "Request bodies in memory at one time", kMiB,
                      64 * kGiB)),
    reloadable(option(
        "max_stream_backlog", CK_TYPE_SIZE, "256KiB",
        "Bytes that a stream of events may have sent and its client not yet read; then it waits for the "
        "client",
        16 * kKiB, 64 * kMiB)),
    reloadable(option("max_writes_per_second", CK_TYPE_INT, "0",
                      "Requests per client address and second that change something; 0: no limit", 0,
                      1'000'000)),
    reloadable(option("request_timeout", CK_TYPE_DURATION, "10s",
                      "Longest time from the first byte of a request to its last", kMillisecond, kHour)),
    reloadable(option("answer_timeout", CK_TYPE_DURATION, "30s", "Longest time until a request is answered",
                      kMillisecond, kHour)),
    reloadable(option("write_timeout", CK_TYPE_DURATION, "20s",
                      "Longest time that a client may take no bytes of its answer", kMillisecond, kHour)),
    reloadable(option("idle_timeout", CK_TYPE_DURATION, "60s",
                      "Longest time between two requests of a connection", kMillisecond, kHour)),
    endOfOptions};

constexpr ck_option kCluster[] = {
    option("name", CK_TYPE_STRING, "clusterkit", "Name of the cluster; nodes of another name are refused"),
    reloadable(withoutBlanks(
        option("seeds", CK_TYPE_LIST, "",
               "HTTP addresses (host:port) of nodes, the same list for all nodes; a node without data "
               "joins through them; none: start a new cluster"))),
    reloadable(option(
        "secret_file", CK_TYPE_PATH, nullptr,
        "File with the secret that all nodes of the cluster share. Nodes without it cannot join, and the "
        "traffic between nodes is encrypted. 'clusterkit new secret' writes one")),
    option("partition_count", CK_TYPE_INT, "64", "Partitions; fixed when the cluster is created", 1,
           kMaxPartitionCount),
    reloadable(option(
        "finish_upgrade_after", CK_TYPE_DURATION, "10m",
        "Time from the upgrade of the last node until the cluster uses new features; after it no node can go "
        "back to the old version",
        0, 8760 * kHour)),
    endOfOptions};

constexpr ck_option kConsul[] = {
    withoutBlanks(
        option("listen", CK_TYPE_STRING, nullptr,
               "host:port for clients of Consul's HTTP API, which expect 127.0.0.1:8500; off if not set")),
    withoutBlanks(option("datacenter", CK_TYPE_STRING, "dc1", "Name of this cluster to clients of Consul")),
    option("tls", CK_TYPE_BOOL, "false",
           "Whether these clients have to use TLS, with the certificate of http.tls_certificate"),
    endOfOptions};

constexpr ck_option kDns[] = {
    withoutBlanks(option("listen", CK_TYPE_STRING, nullptr,
                         "host:port for questions by DNS, over UDP and TCP; off if not set")),
    withoutBlanks(option("domain", CK_TYPE_STRING, "consul", "The domain that all names end with")),
    option("ttl", CK_TYPE_DURATION, "0s", "How long others may keep an answer", 0, 24 * kHour), endOfOptions};

constexpr ck_option kPlugins[] = {
    reloadable(
        option("path", CK_TYPE_LIST, "", "Folders with further plugins, searched before the built-in one")),
    withoutBlanks(option("consensus", CK_TYPE_STRING, "raft", "Id of the consensus plugin")),
    withoutBlanks(option("transport", CK_TYPE_STRING, "zmq", "Id of the transport plugin")),
    withoutBlanks(option("store", CK_TYPE_STRING, "sqlite", "Id of the store plugin")),
    withoutBlanks(option("allow", CK_TYPE_LIST, "",
                         "sha256:<64 hex digits> of the only files that may be loaded; none: no such limit")),
    endOfOptions};

constexpr ck_option kHealth[] = {
    reloadable(option("enabled", CK_TYPE_BOOL, "true", "Whether silent nodes are declared down")),
    reloadable(option("interval", CK_TYPE_DURATION, "500ms", "Time between two probes of a node",
                      10 * kMillisecond, kHour)),
    reloadable(option("timeout", CK_TYPE_DURATION, "500ms", "Longest time for the answer to a probe",
                      10 * kMillisecond, kHour)),
    reloadable(option("threshold", CK_TYPE_INT, "3",
                      "Failed probes in a row that make a node down; one less makes it suspect", 1, 100)),
    endOfOptions};

constexpr ck_option kPlacement[] = {
    choiceOption("strategy", "balanced|rendezvous-md5", "balanced",
                 "How partitions are placed on nodes; fixed when the cluster is created"),
    endOfOptions};

constexpr ck_option kLog[] = {
    reloadable(
        choiceOption("level", "debug|info|warn|error", "info", "The least important lines that are written")),
    reloadable(choiceOption("format", "text|json", "text", "key=value text, or one JSON object per line")),
    reloadable(option("file", CK_TYPE_PATH, nullptr, "File to append to; standard error if not set")),
    endOfOptions};

constexpr ck_option kSink[] = {
    reloadable(withoutBlanks(requiredOption("plugin", CK_TYPE_STRING, "Id of the sink plugin"))),
    reloadable(withoutBlanks(
        option("events", CK_TYPE_LIST, "", "Types of events to deliver, such as node_join; none: all"))),
    choiceOption("scope", "every|leader", "every", "Which nodes deliver: every one, or the leader only"),
    reloadable(choiceOption(
        "start", "new|oldest", "new",
        "Where a sink without a cursor begins: with this node's own start, or the oldest event kept")),
    reloadable(option("concurrency", CK_TYPE_INT, "1",
                      "Deliveries at one time; above 1 ordered per partition only", 1, 50)),
    reloadable(
        option("timeout", CK_TYPE_DURATION, "30s", "Deadline of one delivery", kMillisecond, 24 * kHour)),
    reloadable(option("max_attempts", CK_TYPE_INT, "0", "Attempts before an event is given up; 0: no limit",
                      0, 1'000'000)),
    reloadable(option("backoff", CK_TYPE_DURATION, "1s",
                      "Wait before the second attempt, doubled from then on", kMillisecond, kHour)),
    reloadable(option("max_backoff", CK_TYPE_DURATION, "1m",
                      "Longest wait between two attempts, unless the sink itself asks for a longer one",
                      kMillisecond, 24 * kHour)),
    reloadable(option("dead_letter", CK_TYPE_BOOL, "true", "Keep events that were given up, for a replay")),
    reloadable(choiceOption("isolation", "inline|process", "inline",
                            "Where the sink runs; process is not there in this version")),
    endOfOptions};

constexpr ck_option kService[] = {
    reloadable(withoutBlanks(
        requiredOption("address", CK_TYPE_STRING, "host:port where this node offers the service"))),
    reloadable(option("tags", CK_TYPE_LIST, "", "Words that its events carry")),
    reloadable(withoutBlanks(option(
        "check", CK_TYPE_STRING, "none",
        "How the node sees that the service is well: none, ttl (it reports by itself), tcp (address takes a "
        "connection), script, or a URL such as http://127.0.0.1:8080/health"))),
    reloadable(
        option("check_command", CK_TYPE_STRING, "",
               "For script: the path of a program, then its arguments, with blanks between them; exit code "
               "0 is passing, 1 warning")),
    reloadable(option("interval", CK_TYPE_DURATION, "10s", "Between two checks; for ttl: the time to live",
                      100 * kMillisecond, 24 * kHour)),
    reloadable(
        option("timeout", CK_TYPE_DURATION, "10s", "Longest time for one check", 10 * kMillisecond, kHour)),
    reloadable(
        option("deregister_after", CK_TYPE_DURATION, "0s",
               "A service that is critical for so long is removed until the node starts again or reads its "
               "configuration; 0s: never",
               0, 8760 * kHour)),
    endOfOptions};

constexpr ck_option kChecks[] = {
    reloadable(option("scripts", CK_TYPE_BOOL, "false", "Whether checks of [service.NAME] may run programs")),
    reloadable(
        option("registered_scripts", CK_TYPE_BOOL, "false",
               "With scripts: also checks that somebody registers by HTTP. Whoever may do that runs programs "
               "on this node")),
    reloadable(withoutBlanks(option(
        "targets", CK_TYPE_LIST, "",
        "Hosts, IP addresses and networks (10.0.0.0/8) that checks may connect to; none: all but link-local "
        "addresses"))),
    reloadable(
        option("authorities", CK_TYPE_PATH, nullptr,
               "PEM file with the authorities of services that speak TLS; those of the system if not set")),
    endOfOptions};

SectionSchema section(const char* kind, SectionOwner owner, const char* about, const ck_option* rows) {
  return {kind, false, owner, about, optionRows(rows, sizeof(ck_option))};
}

SectionSchema namedSection(const char* kind, SectionOwner owner, const char* about, const ck_option* rows) {
  return {kind, true, owner, about, optionRows(rows, sizeof(ck_option))};
}

SectionSchema rebalanceSection() {
  SectionSchema schema =
      section("rebalance", SectionOwner::Core,
              "Placement and movement of partitions. A new cluster begins with these settings; from then on "
              "'clusterkit rebalance settings' changes them.",
              kPlacement);
  const auto policy = policyOptions();
  schema.rows.insert(schema.rows.end(), policy.begin(), policy.end());
  return schema;
}

// Options of a running cluster that stand in this section of the configuration: "events.retain" in [events].
void addClusterOptions(SectionSchema& schema) {
  for (ck_option row : clusterOptions()) {
    const std::string_view name = row.name;
    const std::size_t dot = name.find('.');
    const std::string_view kind = dot == std::string_view::npos ? "cluster" : name.substr(0, dot);
    if (kind != schema.kind) continue;
    if (dot != std::string_view::npos) row.name += dot + 1;
    schema.rows.push_back(row);
  }
}

SectionSchema clusterSection() {
  SectionSchema schema = section(
      "cluster", SectionOwner::Core,
      "The cluster this node starts or joins. A new cluster begins with replication_factor, max_voters, "
      "value_quota and idempotency_retain; from then on 'clusterkit settings' changes them.",
      kCluster);
  addClusterOptions(schema);
  return schema;
}

SectionSchema eventsSection() {
  SectionSchema schema = section(
      "events", SectionOwner::Core,
      "The event journal. A new cluster begins with this; from then on 'clusterkit settings' changes it.",
      nullptr);
  addClusterOptions(schema);
  return schema;
}

}  // namespace

TakenBy SectionSchema::takenBy(const ck_option& row) const {
  if ((row.flags & CK_OPTION_RELOADABLE) != 0) return TakenBy::Reload;
  const bool ofCluster = kind == "cluster" || kind == "events" || kind == "rebalance";
  return ofCluster ? TakenBy::Cluster : TakenBy::Restart;
}

const std::vector<SectionSchema>& settingsSchema() {
  static const std::vector<SectionSchema> schema = {
      section("node", SectionOwner::Core, "This node.", kNode),
      section("http", SectionOwner::Core, "The HTTP API and its limits.", kHttp),
      clusterSection(),
      section("plugins", SectionOwner::Core, "Where plugins are, and which ones run the node.", kPlugins),
      section("consensus", SectionOwner::Plugin, "Options of the consensus plugin.", nullptr),
      section("transport", SectionOwner::Plugin, "Options of the transport plugin.", nullptr),
      section("store", SectionOwner::Plugin, "Options of the store plugin.", nullptr),
      namedSection("sink", SectionOwner::CorePlugin,
                   "One hook sink: told of every event. Any number, each with a name.", kSink),
      namedSection("service", SectionOwner::Core,
                   "One service that this node offers. Any number, each with a name.", kService),
      section("checks", SectionOwner::Core, "What this node lets the checks of services do.", kChecks),
      section("consul", SectionOwner::Core, "A port for tools that speak Consul's HTTP API.", kConsul),
      section("dns", SectionOwner::Core, "Nodes, services and owners of partitions by DNS.", kDns),
      section("health", SectionOwner::Core, "Failure detection.", kHealth),
      rebalanceSection(),
      eventsSection(),
      section("log", SectionOwner::Core, "Log lines.", kLog)};
  return schema;
}

const SectionSchema* findSection(std::string_view kind) {
  for (const auto& schema : settingsSchema())
    if (schema.kind == kind) return &schema;
  return nullptr;
}

std::vector<std::string> sectionKinds() {
  std::vector<std::string> kinds;
  for (const auto& schema : settingsSchema()) kinds.push_back(schema.kind + (schema.named ? ".NAME" : ""));
  return kinds;
}

std::vector<std::string> keysOf(const SectionSchema& schema) {
  std::vector<std::string> keys;
  for (const auto& row : schema.rows) keys.emplace_back(row.name);
  return keys;
}

}  // namespace clusterkit
