#include "config/sections/check_section.hpp"

#include <algorithm>
#include <sstream>

#include "base/blanks.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "cluster/model/session.hpp"
#include "config/sections/check_request.hpp"
#include "config/sections/keys.hpp"
#include "options/lookalikes.hpp"
#include "services/spec/check_target.hpp"

namespace clusterkit {
namespace {

constexpr std::int64_t kMaxResults = 1'000'000;
constexpr std::int64_t kMinInterval = 10 * kMillisecond, kYear = 8760 * kHour;

constexpr SectionKey<CheckSpec> kCheckKeys[] = {
    reloadable(option("check_command", CK_TYPE_STRING, "",
                      "For script: the path of a program and its arguments, separated by spaces; exit code 0 "
                      "is passing, 1 warning")),
    reloadable(option("check_args", CK_TYPE_LIST, "",
                      "For script: arguments that may contain spaces; check_command is then only the path")),
    reloadable(withoutBlanks(option("method", CK_TYPE_STRING, "GET", "For a URL: the request's method"))),
    reloadable(withListSyntax(option("headers", CK_TYPE_SECRET, nullptr,
                                     "For a URL: request headers, each \"Name: value\", separated by commas; "
                                     "a file has one per line"))),
    reloadable(option("body", CK_TYPE_SECRET, nullptr, "For a URL: the request's body")),
    reloadable(option("interval", CK_TYPE_DURATION, "10s",
                      "Interval between checks; for ttl: the time to live, where 0s never expires", 0,
                      kYear)),
    reloadable(option("timeout", CK_TYPE_DURATION, "10s", "Timeout of one check", kMinInterval, kYear)),
    reloadable(option("deregister_after", CK_TYPE_DURATION, "0s",
                      "A service that is critical for this long is deregistered until the node restarts or "
                      "reloads its configuration; 0s: never",
                      0, kYear)),
    reloadable(option("successes_before_passing", CK_TYPE_INT, "1",
                      "Consecutive successes before the status improves", 1, kMaxResults)),
    reloadable(option("failures_before_warning", CK_TYPE_INT, "0",
                      "Consecutive failures before the status is warning; 0: failures cause no warning", 0,
                      kMaxResults)),
    reloadable(option("failures_before_critical", CK_TYPE_INT, "1",
                      "Consecutive failures before the status is critical", 1, kMaxResults)),
    reloadable(option("output_bytes", CK_TYPE_INT, "4096", "Bytes of the check's output to keep", 1,
                      kMaxCheckOutput)),
    reloadable(option("no_redirects", CK_TYPE_BOOL, "false",
                      "For a URL: a redirect is critical, and is not followed")),
    reloadable(option("tls", CK_TYPE_BOOL, "false", "For tcp and grpc: connect with TLS")),
    reloadable(withoutBlanks(option("server_name", CK_TYPE_STRING, "",
                                    "With TLS: the name that the certificate must have, if not the host"))),
    reloadable(option("any_certificate", CK_TYPE_BOOL, "false", "With TLS: skip certificate verification")),
};

constexpr const char* kNameHelp = "Name of the check, for display";
constexpr const char* kNotesHelp = "Notes on the check, for display";

constexpr ck_option statusOption(const char* name) {
  return reloadable(choiceOption(name, "passing|warning|critical", "critical",
                                 "Status of a new check until its first result"));
}

constexpr SectionKey<CheckSpec> kKeysInService[] = {
    reloadable(withoutBlanks(option("check", CK_TYPE_STRING, "none",
                                    "Health check: none, ttl (the service reports its own status), tcp "
                                    "(connects to address), grpc or grpc/SERVICE (gRPC health protocol at "
                                    "address), tcp://host:port, grpc://host:port/SERVICE, script, or a URL "
                                    "such as http://127.0.0.1:8080/health"))),
    reloadable(withoutBlanks(option("check_id", CK_TYPE_STRING, "",
                                    "ID of the check, which is unique on this node; empty: service:ID"))),
    reloadable(option("check_name", CK_TYPE_STRING, "", kNameHelp)),
    reloadable(option("check_notes", CK_TYPE_STRING, "", kNotesHelp)),
    statusOption("check_status"),
};

constexpr SectionKey<CheckSpec> kKeysInCheck[] = {
    reloadable(withoutBlanks(requiredOption("service", CK_TYPE_STRING,
                                            "NAME of the [service.NAME] section that gets this check"))),
    reloadable(withoutBlanks(
        requiredOption("check", CK_TYPE_STRING, "Health check, as in [service.NAME], but not none"))),
    reloadable(withoutBlanks(
        option("id", CK_TYPE_STRING, "", "ID of the check, which is unique on this node; empty: NAME"))),
    reloadable(option("name", CK_TYPE_STRING, "", kNameHelp)),
    reloadable(option("notes", CK_TYPE_STRING, "", kNotesHelp)),
    statusOption("status"),
};

OptionRows withCheckKeys(OptionRows rows) {
  for (const ck_option& row : rowsOf(kCheckKeys)) rows.push_back(row);
  return rows;
}

// Returns the value of `check` with its kind or scheme in lower case.
std::string checkAsMeant(const CheckedOptions& options) {
  const std::string& text = options.text("check");
  const std::size_t end = std::min(text.find_first_of(":/"), text.size());
  return lowered(text.substr(0, end)) + text.substr(end);
}

// Returns true if the check connects to the address of its service.
bool usesServiceAddress(const std::string& text) {
  return text == "tcp" || text == "grpc" || text.starts_with("grpc/");
}

void readCheckTarget(CheckSpec& check, const CheckedOptions& options, const Address& address) {
  const std::string text = checkAsMeant(options);
  if (usesServiceAddress(text)) {
    if (address.port == 0)
      throw options.fault("check", "needs a port in 'address'; allowed: tcp://host:port or grpc://host:port");
    check.kind = text == "tcp" ? CheckKind::Tcp : CheckKind::Grpc;
    check.target = toString(address) + text.substr(toString(check.kind).size());
  } else if (text.starts_with("tcp://") || text.starts_with("grpc://")) {
    check.kind = text.starts_with("tcp") ? CheckKind::Tcp : CheckKind::Grpc;
    check.target = text.substr(text.find("//") + 2);
  } else if (parseHttpTarget(text)) {
    check.kind = CheckKind::Http;
    check.target = text;
  } else {
    throw options.fault("check",
                        "is not a check; allowed: none, ttl, tcp, tcp://host:port, grpc, grpc/SERVICE, "
                        "grpc://host:port/SERVICE, script or http[s]://host:port/path");
  }
}

// An option with its default value stays 0 in the check, so that the check does not need feature level 2.
// Returns a key that has another value, or null if there is none.
const char* readCheckOptions(CheckSpec& check, const CheckedOptions& options) {
  const char* changed = nullptr;
  const auto number = [&](const char* key, std::int64_t fallback) {
    if (options.number(key) == fallback) return std::uint32_t{0};
    changed = key;
    return static_cast<std::uint32_t>(options.number(key));
  };
  const auto flag = [&](const char* key) {
    if (options.flag(key)) changed = key;
    return options.flag(key);
  };
  check.successesBeforePassing = number("successes_before_passing", 1);
  check.failuresBeforeWarning = number("failures_before_warning", 0);
  check.failuresBeforeCritical = number("failures_before_critical", 1);
  check.outputBytes = number("output_bytes", kMaxCheckOutput);
  check.noRedirects = flag("no_redirects");
  check.tls = flag("tls");
  check.anyCertificate = flag("any_certificate");
  check.serverName = options.text("server_name");
  return check.serverName.empty() ? changed : "server_name";
}

// A relative path must exist, because the user may have meant a program in PATH.
std::string resolveProgram(const std::string& program, const CheckedOptions& options,
                           const std::filesystem::path& directory) {
  if (program.empty() || program.starts_with('/')) return program;
  const std::filesystem::path path = (directory / program).lexically_normal();
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error))
    throw options.fault(
        "check_command",
        "names no file in " + oneLine(directory.string()) +
            ", and PATH is not searched; allowed: a path, absolute or relative to that directory");
  return path.string();
}

// The path of a program that exists may have any blank but an ASCII space.
void splitCommand(CheckSpec& check, const std::string& command, const std::filesystem::path& directory) {
  const std::string first = command.substr(0, command.find_first_of(" \t\r\n"));
  std::error_code error;
  if (std::filesystem::is_regular_file(directory / first, error)) check.target = first;
  std::istringstream words(withPlainSpaces(command.substr(check.target.size())));
  if (check.target.empty()) words >> check.target;
  for (std::string word; words >> word;) check.arguments.push_back(word);
}

void readScript(CheckSpec& check, const CheckedOptions& options, const ConfigSection& section,
                const std::filesystem::path& base) {
  check.kind = CheckKind::Script;
  const std::string& command = options.text("check_command");
  const auto given = section.values.find("check_command");
  const auto directory = given != section.values.end() ? base / given->second.directory : base;
  std::error_code error;
  // An empty list is the default, unless it serves to keep a path with spaces whole.
  const bool hasList =
      !options.list("check_args").empty() ||
      (section.values.contains("check_args") && std::filesystem::is_regular_file(directory / command, error));
  if (hasList) {
    check.target = command;
    check.arguments = options.list("check_args");
  } else {
    splitCommand(check, command, directory);
  }
  if (std::ranges::any_of(check.arguments, startsWithLongDash))
    throw options.fault(hasList ? "check_args" : "check_command",
                        "has an argument that starts with a long dash; allowed: - or -- before an option");
  if (hasList && withPlainSpaces(command).find_first_of(" \t") != command.npos &&
      !std::filesystem::is_regular_file(directory / command, error))
    throw options.fault("check_command", "names no file; allowed with check_args: only the program's path");
  check.target = resolveProgram(check.target, options, directory);
}

void readDescription(ServiceCheck& check, const CheckedOptions& options, const std::string& prefix) {
  const auto line = [&](const char* name) {
    const std::string& text = options.text(prefix + name);
    if (!isServiceText(text) || !isUtf8(text))
      throw options.fault(prefix + name, "is not valid; allowed: one line of up to 1024 bytes in UTF-8");
    return text;
  };
  check.spec.name = line("name");
  check.spec.notes = line("notes");
  if (std::string id = line("id"); !id.empty()) check.spec.id = std::move(id);
  for (const CheckStatus status : {CheckStatus::Passing, CheckStatus::Warning})
    if (options.text(prefix + "status") == toString(status)) check.status = status;
}

void refuseKeysWithoutCheck(const CheckedOptions& options, const char* changed) {
  for (const char* key : {"check_id", "check_name", "check_notes"})
    if (!options.text(key).empty()) changed = key;
  if (options.text("check_status") != "critical") changed = "check_status";
  if (changed != nullptr) throw options.fault(changed, "needs a 'check'");
}

void readTimes(CheckSpec& check, const CheckedOptions& options, const ConfigSection& section) {
  const bool isTtl = checkAsMeant(options) == "ttl";
  check.interval = options.duration("interval");
  if (check.interval < Duration(kMinInterval) && (!isTtl || check.interval != Duration{}))
    throw options.fault("interval", "is out of range; allowed: 10ms to 8760h, or 0s with 'check = ttl'");
  check.deregisterAfter = options.duration("deregister_after");
  if (!isTtl) check.timeout = options.duration("timeout");
  // Released versions accept this key in a service's own section.
  if (isTtl && section.kind == "check" && options.duration("timeout") != kCheckTimeout)
    throw options.fault("timeout", "does not apply to 'check = ttl', whose time to live is 'interval'");
}

}  // namespace

OptionRows ownCheckRows() { return withCheckKeys(rowsOf(kKeysInService)); }

SectionSchema checkSection() {
  return {"check", true, SectionOwner::Core,
          "A further health check of a service. Add one named section per check.",
          withCheckKeys(rowsOf(kKeysInCheck))};
}

void addCheck(ServiceSettings& service, const CheckedOptions& options, const ConfigSection& section,
              const CheckRules& rules, const std::filesystem::path& base) {
  const bool isOwn = section.kind == "service";
  const std::string text = checkAsMeant(options);
  for (const char* key : {"check_command", "check_args"})
    if (text != "script" && !options.text(key).empty()) throw options.fault(key, "needs 'check = script'");
  ServiceCheck added;
  CheckSpec& check = added.spec;
  const char* const changed = readCheckOptions(check, options);
  if (text == "none" && !isOwn)
    throw options.fault("check", "leaves this section without effect; allowed: a check, or no such section");
  if (text == "script")
    readScript(check, options, section, base);
  else if (text != "none" && text != "ttl")
    readCheckTarget(check, options, service.address);
  readCheckRequest(check, options, section);
  if (text == "none") return refuseKeysWithoutCheck(options, changed);
  check.id = isOwn ? defaultCheckId(service.record.spec.id, 0, 1) : section.instance;
  readDescription(added, options, isOwn ? "check_" : "");
  if (check.id == kNodeCheck || check.id == "serfHealth" || isMaintenance(check.id))
    throw options.fault(isOwn ? "check_id" : "id", "the ID " + inQuotes(check.id) +
                                                       " is reserved for the node's own checks; allowed: "
                                                       "any other ID");
  readTimes(check, options, section);
  if (const std::string refusal = refusalOf(check, true, rules); !refusal.empty())
    throw options.fault(text == "script" ? "check_command" : "check", "cannot run: " + refusal);
  if (const std::string fault = checkCheckSpec(check); !fault.empty())
    throw options.fault("check", "is wrong: " + fault);
  if (service.onNodeHost && usesServiceAddress(text)) service.ownHostChecks.push_back(check.id);
  service.record.checks.push_back(std::move(added));
}

}  // namespace clusterkit
