#include "kit/check.hpp"

#include <clusterkit/transport.h>

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <set>
#include <stdexcept>
#include <system_error>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "host/loader/plugin_kinds.hpp"
#include "kit/common/common_rules.hpp"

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
    if (roleOf(note.kind).empty()) continue;  // for a later host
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
    bool loads = true;
    for (const Rule* rule : rulesFor(note, request)) {
      if (!loads)
        add({rule, {Outcome::Skipped, "the file does not load"}});
      else if (request.left.contains(rule))
        add({rule, {Outcome::Skipped, "--skip names it"}});
      else if (request.conditions.lenient && rule->stated == Stated::Later)
        add({rule, {Outcome::Skipped, "--lenient leaves it out"}});
      else
        add(processes.run(*rule, subject, request.conditions));
      if (rule == &commonRules().front())
        loads = report.components.back().results.back().verdict.outcome != Outcome::Failed;
    }
  }
  return report;
}

}  // namespace clusterkit::kit
