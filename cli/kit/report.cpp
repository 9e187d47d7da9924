#include "cli/kit/report.hpp"

#include <algorithm>
#include <chrono>
#include <string_view>

#include "base/json_text.hpp"
#include "base/text.hpp"
#include "cli/kit/common/common_rules.hpp"
#include "host/loader/plugin_kinds.hpp"

namespace clusterkit::kit {
namespace {

const char* wordFor(Outcome outcome) {
  return outcome == Outcome::Passed ? "passed" : outcome == Outcome::Failed ? "failed" : "skipped";
}

std::string reasonOf(const Verdict& verdict) {
  return (verdict.outcome == Outcome::Unusable ? "it cannot run: " : "") + verdict.reason;
}

std::string titleOf(const Rule& rule) { return std::to_string(rule.number) + " " + rule.name; }

std::string padded(std::string text, std::size_t width) {
  text.resize(std::max(width, text.size() + 1), ' ');
  return text;
}

std::string componentName(const Report& report, const ComponentNote& note) {
  return note.id.empty() ? oneLine(report.file) : std::string(roleOf(note.kind)) + "." + note.id;
}

std::uint64_t millisecondsOf(Duration time) {
  return static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::milliseconds>(time).count());
}

std::size_t skippedIn(const Report& report) {
  return report.count(Outcome::Skipped) + report.count(Outcome::Unusable);
}

// Every text has passed oneLine, so it has no byte that XML forbids.
std::string escapedXml(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (c == '&')
      out += "&amp;";
    else if (c == '<')
      out += "&lt;";
    else if (c == '>')
      out += "&gt;";
    else if (c == '"')
      out += "&quot;";
    else
      out += c;
  }
  return out;
}

std::string attribute(const char* name, const std::string& value) {
  return std::string(" ") + name + "=\"" + escapedXml(value) + '"';
}

std::string countAttributes(const Report& report) {
  const std::size_t failed = report.count(Outcome::Failed), skipped = skippedIn(report);
  return attribute("tests", std::to_string(report.count(Outcome::Passed) + failed + skipped)) +
         attribute("failures", std::to_string(failed)) + attribute("errors", "0") +
         attribute("skipped", std::to_string(skipped));
}

// Returns the lines that follow the first breach.
std::vector<std::string> furtherLines(const Verdict& verdict) {
  std::vector<std::string> lines;
  for (const std::string& more : verdict.further) lines.push_back("also: " + more);
  if (verdict.repeated != 0)
    lines.push_back("further breaches with one of these reasons: " + std::to_string(verdict.repeated));
  if (verdict.unlisted != 0)
    lines.push_back("further breaches with other reasons: " + std::to_string(verdict.unlisted));
  if (!verdict.unfinished.empty()) lines.push_back("later cases were not tried: " + verdict.unfinished);
  return lines;
}

std::string testCaseOf(const std::string& component, const Result& result) {
  const std::uint64_t ms = millisecondsOf(result.took);
  const std::string start =
      "    <testcase" + attribute("classname", component) + attribute("name", titleOf(*result.rule)) +
      attribute("time", std::to_string(ms / 1000) + "." + std::to_string(1000 + ms % 1000).substr(1));
  const std::string message = attribute("message", reasonOf(result.verdict));
  if (result.verdict.outcome == Outcome::Passed) return start + "/>\n";
  if (result.verdict.outcome != Outcome::Failed) return start + "><skipped" + message + "/></testcase>\n";
  std::string further;
  for (const std::string& line : furtherLines(result.verdict)) further.append(line).append("\n");
  return start + "><failure" + message + ">" + escapedXml(further + result.output) +
         "</failure></testcase>\n";
}

}  // namespace

std::size_t Report::count(Outcome outcome) const {
  std::size_t found = 0;
  for (const Component& component : components)
    for (const Result& result : component.results) found += result.verdict.outcome == outcome ? 1 : 0;
  return found;
}

std::string headingText(const Report& report, const ComponentNote& note) {
  const std::string about =
      note.id.empty() ? "" : " " + oneLine(note.version) + " (" + oneLine(note.kind) + ")";
  return componentName(report, note) + about + ", seed " + std::to_string(report.seed) + "\n";
}

std::string resultText(const Report& report, const Result& result) {
  const Verdict& verdict = result.verdict;
  if (verdict.outcome == Outcome::Passed) return "passed   " + titleOf(*result.rule) + "\n";
  const bool failed = verdict.outcome == Outcome::Failed;
  std::string text =
      (failed ? "FAILED   " : "skipped  ") + titleOf(*result.rule) + ": " + reasonOf(verdict) + "\n";
  if (!failed) return text;
  const std::string indent(13, ' ');
  for (const std::string& line : furtherLines(verdict)) text.append(indent).append(line).append("\n");
  text += indent + "the rule: " + result.rule->demand + "\n";
  text += indent + "to run it alone, add: --rule " + std::to_string(result.rule->number) + " --seed " +
          std::to_string(report.seed) + "\n";
  for (const std::string& line : splitTrimmed(result.output, '\n'))
    if (!line.empty()) text.append(indent).append("| ").append(line).append("\n");
  return text;
}

std::string summaryText(const Report& report) {
  return std::to_string(report.count(Outcome::Passed)) + " passed, " +
         std::to_string(report.count(Outcome::Failed)) + " failed, " + std::to_string(skippedIn(report)) +
         " skipped\n";
}

std::string reportJson(const Report& report) {
  JsonText json;
  json.beginObject().field("file", report.file).field("seed", report.seed);
  json.field("passed", report.count(Outcome::Passed)).field("failed", report.count(Outcome::Failed));
  json.field("skipped", skippedIn(report)).key("components").beginArray();
  for (const auto& [note, results] : report.components) {
    json.beginObject()
        .field("kind", note.kind)
        .field("id", note.id)
        .field("version", note.version)
        .key("rules")
        .beginArray();
    for (const Result& result : results) {
      json.beginObject().key("number").integer(result.rule->number).field("name", result.rule->name);
      json.field("result", wordFor(result.verdict.outcome)).field("duration_ms", millisecondsOf(result.took));
      if (result.verdict.outcome != Outcome::Passed) json.field("reason", reasonOf(result.verdict));
      if (result.verdict.outcome == Outcome::Failed) {
        json.field("output", result.output).key("breaches").beginArray().string(result.verdict.reason);
        for (const std::string& more : result.verdict.further) json.string(more);
        json.endArray().field("repeated_breaches", result.verdict.repeated);
        json.field("unlisted_breaches", result.verdict.unlisted);
        if (!result.verdict.unfinished.empty()) json.field("unfinished", result.verdict.unfinished);
      }
      json.endObject();
    }
    json.endArray().endObject();
  }
  return json.endArray().endObject().take() + "\n";
}

std::string reportJunit(const Report& report) {
  std::string xml = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites" +
                    attribute("name", oneLine(report.file)) + countAttributes(report) + ">\n";
  for (const Report::Component& component : report.components) {
    const std::string name = componentName(report, component.note);
    xml += "  <testsuite" + attribute("name", name) + countAttributes({"", 0, {component}}) + ">\n";
    xml += "    <properties><property name=\"seed\"" + attribute("value", std::to_string(report.seed)) +
           "/></properties>\n";
    for (const Result& result : component.results) xml += testCaseOf(name, result);
    xml += "  </testsuite>\n";
  }
  return xml + "</testsuites>\n";
}

std::string rulesText() {
  std::string text;
  for (const Rule* rule : allRules()) text += padded(titleOf(*rule), 30) + rule->demand + "\n";
  return text;
}

std::string rulesJson() {
  JsonText json;
  json.beginObject().key("rules").beginArray();
  for (const Rule* rule : allRules()) {
    json.beginObject()
        .key("number")
        .integer(rule->number)
        .field("name", rule->name)
        .field("demand", rule->demand)
        .endObject();
  }
  return json.endArray().endObject().take() + "\n";
}

}  // namespace clusterkit::kit
