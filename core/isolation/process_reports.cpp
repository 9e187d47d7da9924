#include "isolation/process_reports.hpp"

#include <algorithm>
#include <bit>
#include <utility>
#include <vector>

namespace clusterkit::isolation {
namespace {

// A host allows 256 names, some under two spellings, and has a few of its own.
constexpr std::size_t kMaxSeries = 1024;
constexpr std::size_t kLineOverhead = 64;  // time, level and separators

bool isMetricName(std::string_view name) {
  const auto isAllowed = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
  };
  return !name.empty() && std::all_of(name.begin(), name.end(), isAllowed);
}

LogField logFieldOf(const LogLine::Field& field) {
  switch (field.type) {
    case LogLine::Field::kSigned: return {field.key, static_cast<std::int64_t>(field.bits)};
    case LogLine::Field::kUnsigned: return {field.key, field.bits};
    case LogLine::Field::kDouble: return {field.key, std::bit_cast<double>(field.bits)};
    case LogLine::Field::kFlag: return {field.key, field.bits != 0};
    default: return {field.key, field.text};
  }
}

}  // namespace

ProcessReports::ProcessReports(std::string sink, Log& log, MetricsSink& metrics)
    : sink_(std::move(sink)), log_(log), metrics_(metrics) {}

std::uint32_t ProcessReports::logLevel() const {
  std::uint32_t level = CK_LOG_DEBUG;
  while (level <= CK_LOG_ERROR && !log_.enabled(static_cast<LogLevel>(level))) ++level;
  return level;
}

void ProcessReports::take(const LogLine& line, MonotonicTime now) {
  if (line.level > CK_LOG_ERROR) refuseGarbage();
  renewWindow(now);
  std::size_t size = kLineOverhead + line.event.size();
  for (const LogLine::Field& field : line.fields) size += field.key.size() + field.text.size();
  loggedBytes_ += size;
  if (loggedBytes_ > kLoggedBytesPerWindow) {
    droppedBytes_ += size;
    return;
  }
  std::vector<LogField> fields;
  for (const LogLine::Field& field : line.fields) fields.push_back(logFieldOf(field));
  const auto level = static_cast<LogLevel>(line.level);
  if (log_.enabled(level)) log_.write(level, line.event, fields);
}

void ProcessReports::take(const Measure& measure) {
  if (!isMetricName(measure.name)) refuseGarbage();
  MetricLabels labels;
  std::string series = measure.name + ' ' + std::to_string(measure.kind);
  for (const Measure::Label& label : measure.labels) {
    if (!isMetricName(label.name)) refuseGarbage();
    labels.push_back({label.name, label.value});
    series += ' ' + label.name + '=' + label.value;
  }
  auto known = series_.find(series);
  if (known == series_.end()) {
    if (series_.size() == kMaxSeries) return;  // each run of a plugin may invent other names
    known = series_.emplace(std::move(series), instrumentFor(measure, labels)).first;
    if (series_.size() == kMaxSeries)
      log_.warn("sink_metrics_limited", {{"sink", sink_}, {"count", kMaxSeries}});
  }
  known->second(std::bit_cast<double>(measure.bits));
}

// This is called once per series. If the registry has the name with another type, it creates a new instrument
// on every call.
std::function<void(double)> ProcessReports::instrumentFor(const Measure& measure,
                                                          const MetricLabels& labels) {
  switch (measure.kind) {
    case CK_METRIC_COUNTER:
      return [&counter = metrics_.counter(measure.name, measure.help, labels)](double value) {
        if (value >= 0) counter.add(value);
      };
    case CK_METRIC_GAUGE:
      return
          [&gauge = metrics_.gauge(measure.name, measure.help, labels)](double value) { gauge.set(value); };
    case CK_METRIC_TIMING:
      return [&timing = metrics_.timing(measure.name, measure.help, labels)](double value) {
        timing.observe(value);
      };
    default: refuseGarbage();
  }
}

void ProcessReports::renewWindow(MonotonicTime now) {
  if (now < windowEnd_) return;
  reportDropped();
  windowEnd_ = now + kWindow;
  lines_ = loggedBytes_ = 0;
}

void ProcessReports::printed(std::string_view bytes, MonotonicTime now) {
  renewWindow(now);
  for (; !bytes.empty() && lines_ < kLinesPerWindow; bytes.remove_prefix(1)) {
    if (bytes.front() != '\n') line_ += bytes.front();
    if (bytes.front() == '\n' || line_.size() == kMaxLine) endLine();
  }
  droppedBytes_ += bytes.size();
}

void ProcessReports::processEnded() {
  endLine();
  reportDropped();
}

void ProcessReports::endLine() {
  if (line_.empty()) return;
  ++lines_;
  log_.info("sink_output", {{"sink", sink_}, {"line", line_}});
  line_.clear();
}

void ProcessReports::reportDropped() {
  if (droppedBytes_ != 0) log_.warn("sink_output_dropped", {{"sink", sink_}, {"bytes", droppedBytes_}});
  droppedBytes_ = 0;
}

}  // namespace clusterkit::isolation
