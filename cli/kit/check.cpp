#include "cli/kit/check.hpp"

#include <clusterkit/transport.h>
#include <dlfcn.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <optional>
#include <set>
#include <stdexcept>
#include <system_error>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "cli/kit/common/common_rules.hpp"
#include "cli/kit/common/elf_symbols.hpp"
#include "cli/kit/test_node.hpp"
#include "host/loader/plugin_kinds.hpp"

namespace clusterkit::kit {
namespace {

Subject readSubject(const std::string& file) {
  std::error_code error;
  Subject subject;
  subject.file.size = std::filesystem::file_size(file, error);
  if (!error) {
    subject.file.path = std::filesystem::canonical(file);
    subject.bytes.resize(subject.file.size);
    std::ifstream in(file, std::ios::binary);
    if (!in.read(reinterpret_cast<char*>(subject.bytes.data()),
                 static_cast<std::streamsize>(subject.bytes.size())))
      error.assign(errno, std::generic_category());
  }
  if (error) throw std::invalid_argument(oneLine(file) + " cannot be read: " + error.message());
  return subject;
}

std::vector<const Rule*> rulesFor(const ComponentNote& note, const Request& request) {
  std::vector<const Rule*> chosen;
  for (const auto rules : {commonRules(), kindOf(note).rules})
    for (const Rule& rule : rules)
      if (request.only.empty() || request.only.contains(&rule)) chosen.push_back(&rule);
  return chosen;
}

std::vector<ComponentNote> componentsFor(const PluginNotes& notes, const Request& request) {
  std::vector<ComponentNote> chosen;
  std::vector<std::string> ids;
  std::set<const Rule*> unused = request.only;
  bool hasTransport = false;
  for (const ComponentNote& note : notes.components) {
    if (roleOf(note.kind).empty()) continue;  // This kind is for a later version of the host.
    ids.push_back(note.id);
    if (!request.component.empty() && request.component != note.id) continue;
    chosen.push_back(note);
    hasTransport = hasTransport || note.kind == CK_TRANSPORT_KIND;
    for (const Rule* rule : rulesFor(note, request)) unused.erase(rule);
  }
  if (chosen.empty())
    throw std::invalid_argument("--component " + inQuotes(request.component) + "; allowed: " + joined(ids));
  if (!unused.empty())
    throw std::invalid_argument(std::string("--rule ") + (*unused.begin())->name +
                                " is for another kind than " + chosen.front().kind);
  if (!hasTransport && !request.conditions.wrongKey.empty())
    throw std::invalid_argument("--wrong-key is for a transport, and this is a " + chosen.front().kind);
  return chosen;
}

// A sanitizer's runtime must be the first library of the process, so it cannot be loaded with the plugin.
std::optional<Verdict> missingSanitizer(const Subject& subject) {
  const ElfSymbols symbols = readElfSymbols(subject.bytes).value_or(ElfSymbols());
  for (const char* start : {"__asan_init", "__tsan_init", "__msan_init"})
    if (std::ranges::count(symbols.imported, start) != 0 && ::dlsym(RTLD_DEFAULT, start) == nullptr)
      return Verdict{Outcome::Unusable, "the file is built with a sanitizer; name its library in LD_PRELOAD"};
  return std::nullopt;
}

// Runner runs the rules of one file. It starts the node when the first rule needs it.
class Runner {
 public:
  explicit Runner(const Request& request) : request_(request), conditions_(request.conditions) {}

  // Runs the rules of the subject's component, and passes each result to `add`, in the order of the rules.
  void runAll(const Subject& subject, const std::function<void(Result)>& add) {
    const std::vector<const Rule*> rules = rulesFor(subject.note, request_);
    const Rule* prerequisite = kindOf(subject.note).prerequisite;
    const bool hasPrerequisite = std::ranges::contains(rules, prerequisite);
    std::optional<Result> early;  // The prerequisite's result is kept until its turn.
    std::optional<Verdict> obstacle = missingSanitizer(subject);
    for (const Rule* rule : rules) {
      if (obstacle) {
        add({rule, *obstacle});
        continue;
      }
      if (hasPrerequisite && !early && rule->needs == Needs::Work) early = run(*prerequisite, subject);
      if (early && rule == prerequisite) {
        add(*early);
      } else if (early && early->verdict.blocks && rule->needs == Needs::Work) {
        add({rule,
             {Outcome::Skipped,
              std::string("it could not be checked, because ") + prerequisite->name + " fails"}});
      } else {
        const Result result = run(*rule, subject);
        if (rule == &commonRules().front() && result.verdict.outcome == Outcome::Failed)
          obstacle = {Outcome::Skipped, "the file does not load"};
        add(result);
      }
    }
  }

 private:
  Result run(const Rule& rule, const Subject& subject) {
    if (request_.left.contains(&rule)) return {&rule, {Outcome::Skipped, "--skip names it"}};
    if (!node_ && kindOf(subject.note).needsNode && rule.needs != Needs::File)
      conditions_.nodeAddress = node_.emplace(processes_).address();
    return processes_.run(rule, subject, conditions_);
  }

  const Request& request_;
  Conditions conditions_;
  RuleProcesses processes_;
  std::optional<TestNode> node_;
};

}  // namespace

Report check(const Request& request, const std::function<void(const std::string&)>& show) {
  Report report{request.file, request.conditions.seed};
  const auto add = [&](Result result) {
    show(resultText(report, report.components.back().results.emplace_back(std::move(result))));
  };
  const auto begin = [&](const ComponentNote& note) {
    report.components.push_back({note});
    show(headingText(report, note));
  };
  Subject subject = readSubject(request.file);
  PluginNotes notes;
  try {
    notes = readPluginNotes(subject.bytes);
    checkNotes(notes);
  } catch (const PluginRefused& refusal) {
    begin({});
    add({&commonRules().front(), {Outcome::Failed, oneLine(std::string("the file ") + refusal.what())}});
    return report;
  }
  subject.file.notes = notes;
  Runner runner(request);
  for (const ComponentNote& note : componentsFor(notes, request)) {
    begin(subject.note = note);
    runner.runAll(subject, add);
  }
  return report;
}

}  // namespace clusterkit::kit
