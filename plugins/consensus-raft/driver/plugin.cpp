// The plugin's identity and its options. `clusterkitd --plugin-help consensus.raft` prints them.
#include "driver.hpp"

namespace clusterkit::raft {
namespace {

constexpr std::int64_t kMillisecond = 1'000'000;
constexpr std::int64_t kSecond = 1'000 * kMillisecond;
constexpr std::int64_t kKiB = 1024;
constexpr std::int64_t kMiB = 1024 * kKiB;

}  // namespace

constexpr ck_option Driver::options[] = {
    option("heartbeat", CK_TYPE_DURATION, "50ms", "interval between the leader's heartbeats", kMillisecond,
           10 * kSecond),
    option("election_timeout", CK_TYPE_DURATION, "300ms",
           "time without a heartbeat after which a follower starts an election; randomized up to twice this "
           "value, and raised up to five times while peers are late; must exceed two heartbeats",
           10 * kMillisecond, 60 * kSecond),
    option("snapshot_entries", CK_TYPE_INT, "10000",
           "log entries after which a snapshot is taken; more take memory and make writes no faster", 10,
           100'000'000),
    option("snapshot_bytes", CK_TYPE_SIZE, "64MiB", "log bytes after which a snapshot is taken", 64 * kKiB,
           1024 * kMiB),
    option("trailing_entries", CK_TYPE_INT, "1000",
           "log entries kept after a snapshot, for followers that lag slightly", 0, 100'000'000),
    option("max_entry", CK_TYPE_SIZE, "4MiB", "maximum size of a log entry", 64 * kKiB, 32 * kMiB),
    option("max_append", CK_TYPE_SIZE, "1MiB", "maximum size of the entries in one message to a follower",
           4 * kKiB, 32 * kMiB),
    option("max_inflight", CK_TYPE_INT, "64", "maximum messages in flight to one voter, or to all learners",
           1, 4096),
    option("max_uncommitted", CK_TYPE_SIZE, "64MiB",
           "proposals beyond this are refused until some are committed", kMiB, 1024 * kMiB),
    endOfOptions};

}  // namespace clusterkit::raft

CK_CONSENSUS(clusterkit::raft::Driver, "raft", "1.0.0", "Raft: leader election and a replicated log",
             CK_COMPONENT_DETERMINISTIC | CK_COMPONENT_NEEDS_STORE | CK_COMPONENT_NEEDS_TRANSPORT);
