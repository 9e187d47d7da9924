#include "cli/table/aliases.hpp"

#include <algorithm>
#include <initializer_list>
#include <utility>

#include "base/text.hpp"

namespace clusterkit::cli {
namespace {

constexpr Alias kOtherNames[] = {{"members", "nodes"},
                                 {"member list", "nodes"},
                                 {"node list", "nodes"},
                                 {"catalog nodes", "nodes"},
                                 {"operator raft list-peers", "nodes"},
                                 {"endpoint health", "check"},
                                 {"health", "check"},
                                 {"alarm list", "check"},
                                 {"endpoint status", "status"},
                                 {"info", "status"},
                                 {"get", "kv get"},
                                 {"put", "kv put"},
                                 {"kv set", "kv put"},
                                 {"del", "kv delete"},
                                 {"kv del", "kv delete"},
                                 {"kv rm", "kv delete"},
                                 {"ls", "kv list"},
                                 {"kv ls", "kv list"},
                                 {"watch", "kv watch"},
                                 {"kv txn", "txn"},
                                 {"catalog services", "service list"},
                                 {"services register", "service register"},
                                 {"services deregister", "service deregister"},
                                 {"services list", "service list"},
                                 {"services", "service list"},
                                 {"locks list", "locks"},
                                 {"session list", "sessions"},
                                 {"lease list", "sessions"},
                                 {"groups", "group list"},
                                 {"sinks", "sink list"},
                                 {"tokens", "token list"},
                                 {"acl token list", "token list"},
                                 {"auth status", "access"},
                                 {"snapshot status", "snapshot inspect"},
                                 {"move-leader", "transfer"},
                                 {"operator raft transfer-leader", "transfer"}};

// These names are refused with a pointer to our command, because it takes other arguments or must be chosen
// deliberately.
constexpr Alias kRelatedNames[] = {{"member remove", "remove"},
                                   {"force-leave", "remove"},
                                   {"operator raft remove-peer", "remove"},
                                   {"leave", "drain"},
                                   {"maint", "drain"},
                                   {"member", "nodes"},
                                   {"node", "nodes"},
                                   {"operator", "nodes"},
                                   {"endpoint", "check"},
                                   {"alarm", "check"},
                                   {"catalog", "service list"},
                                   {"lease revoke", "session end"},
                                   {"lease", "kv put"},
                                   {"elect", "lock"},
                                   {"monitor", "events"},
                                   {"event", "events"},
                                   {"auth enable", "access close"},
                                   {"auth disable", "access open"},
                                   {"auth", "access"},
                                   {"acl", "token new"},
                                   {"user", "token new"},
                                   {"role", "token new"},
                                   {"leader", "status"},
                                   {"hooks", "sink list"},
                                   {"hook", "sink list"},
                                   {"keygen", "new secret"},
                                   {"tls", "new certificates"},
                                   {"backup", "snapshot save"},
                                   {"restore", "snapshot restore"}};

constexpr const char* kStartsANode = "nodes are started and joined with clusterkitd; see clusterkitd --help";
constexpr const char* kCompactsAutomatically = "a node compacts its log automatically";
constexpr Alias kWithoutCommand[] = {
    {"agent", kStartsANode},
    {"join", kStartsANode},
    {"member add", kStartsANode},
    {"validate", "clusterkitd --check-config checks a configuration"},
    {"compaction", kCompactsAutomatically},
    {"defrag", kCompactsAutomatically},
    {"ui", "every node serves the web UI at /ui/; clusterkit status prints the URL"}};

// Returns the first match, so the tables list longer names before shorter ones.
const Alias* findAlias(std::span<const Alias> aliases, const std::vector<std::string>& words) {
  for (const Alias& alias : aliases)
    if (wordsNaming(alias.typed, words) > 0) return &alias;
  return nullptr;
}

// Removes those of `flags` that come before "--". Returns whether there was one.
bool takeFlags(std::vector<std::string>& words, std::initializer_list<std::string_view> flags) {
  const auto end = std::ranges::find(words, "--");
  const auto rest = std::remove_if(words.begin(), end, [flags](const std::string& word) {
    return std::ranges::find(flags, word) != flags.end();
  });
  const bool found = rest != end;
  words.erase(rest, end);
  return found;
}

// A single argument is a key, whatever it looks like.
void translateFlags(std::vector<std::string>& words) {
  const auto addFlag = [&words](const char* flag) { words.insert(std::ranges::find(words, "--"), flag); };
  if (wordsNaming("kv get", words) > 0 && words.size() > 3) {
    const bool onlyKeys = takeFlags(words, {"-keys", "--keys", "--keys-only"});
    const bool several = takeFlags(words, {"-recurse", "--recurse", "--prefix"});
    if (onlyKeys || several) words[1] = "list";
    if (several && !onlyKeys) addFlag("--values");
    if (!several) takeFlags(words, {"--print-value-only"});
  } else if (wordsNaming("kv delete", words) > 0 && words.size() > 3 && words[3] != "--cas") {
    if (takeFlags(words, {"-recurse", "--recurse"})) addFlag("--prefix");
  } else if (words[0] == "events" && takeFlags(words, {"--watch", "-f"})) {
    addFlag("--follow");
  }
}

}  // namespace

std::span<const Alias> otherNames() { return kOtherNames; }

std::size_t wordsNaming(std::string_view name, const std::vector<std::string>& words) {
  const std::vector<std::string> parts = splitTrimmed(name, ' ');
  return parts.size() <= words.size() && std::equal(parts.begin(), parts.end(), words.begin()) ? parts.size()
                                                                                               : 0;
}

std::vector<std::string> inOurWords(std::vector<std::string> words) {
  if (const Alias* alias = findAlias(kOtherNames, words)) {
    std::vector<std::string> ours = splitTrimmed(alias->ours, ' ');
    ours.insert(ours.end(), words.begin() + static_cast<std::ptrdiff_t>(wordsNaming(alias->typed, words)),
                words.end());
    words = std::move(ours);
  }
  if (!words.empty()) translateFlags(words);
  return words;
}

std::string adviceFor(const std::vector<std::string>& words) {
  if (const Alias* alias = findAlias(kWithoutCommand, words)) return std::string(alias->ours);
  const Alias* alias = findAlias(kRelatedNames, words);
  return alias != nullptr ? std::string("see clusterkit help ").append(alias->ours) : "";
}

}  // namespace clusterkit::cli
