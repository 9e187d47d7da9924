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

std::optional<Verdict> leftOut(const Rule& rule, const Request& request) {
  if (request.left.contains(&rule)) return Verdict{Outcome::Skipped, "--skip names it"};
  return std::nullopt;
}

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
  RuleProcesses processes;
  for (const ComponentNote& note : componentsFor(notes, request)) {
    begin(subject.note = note);
    std::optional<Verdict> obstacle = missingSanitizer(subject);
    for (const Rule* rule : rulesFor(note, request)) {
      const std::optional<Verdict> without = obstacle ? obstacle : leftOut(*rule, request);
      const Result result =
          without ? Result{rule, *without} : processes.run(*rule, subject, request.conditions);
      if (rule == &commonRules().front() && result.verdict.outcome == Outcome::Failed)
        obstacle = {Outcome::Skipped, "the file does not load"};
      add(result);
    }
  }
  return report;
}

}  // namespace clusterkit::kit
