#include "runtime/line_log.hpp"

#include <charconv>
#include <cmath>
#include <cstdio>
#include <ctime>
#include <utility>

#include "base/json_text.hpp"

namespace clusterkit {

std::string_view name(LogLevel level) {
  switch (level) {
    case LogLevel::Debug: return "debug";
    case LogLevel::Info: return "info";
    case LogLevel::Warn: return "warn";
    case LogLevel::Error: return "error";
  }
  return "error";
}

namespace {

bool isPlain(std::string_view text) {
  if (text.empty()) return false;
  for (const char c : text)
    if (c <= ' ' || c > '~' || c == '"' || c == '=' || c == '\\') return false;
  return true;
}

// What every line has. A field of this name would be there twice.
bool isTaken(std::string_view key) { return key == "time" || key == "level" || key == "event"; }

// Keys and events come from plugins, too: only what can neither end nor forge a key.
void appendKey(std::string& out, std::string_view key) {
  if (key.empty()) out += '_';
  for (const char c : key) {
    const bool fine = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                      c == '_' || c == '.' || c == '-';
    out += fine ? c : '_';
  }
}

void appendField(std::string& out, std::string_view key) {
  appendKey(out, key);
  if (isTaken(key)) out += '_';
}

template <class N>
void appendNumber(std::string& out, N value) {
  char digits[32];
  const auto [end, error] = std::to_chars(digits, digits + sizeof digits, value);
  if (error == std::errc()) out.append(digits, end);
}

void appendValue(std::string& out, LogFormat format, const LogField::Value& value) {
  if (const auto* text = std::get_if<std::string_view>(&value)) {
    if (format == LogFormat::Text && isPlain(*text))
      out += *text;
    else
      appendJsonString(out, *text, Escapes::ForTerminals);
  } else if (const auto* flag = std::get_if<bool>(&value)) {
    out += *flag ? "true" : "false";
  } else if (const auto* number = std::get_if<double>(&value)) {
    if (std::isfinite(*number))
      appendNumber(out, *number);
    else
      out += format == LogFormat::Json ? "null" : "nan";
  } else if (const auto* id = std::get_if<LogField::Id>(&value)) {
    appendValue(out, format, std::string_view(hex64(id->value)));
  } else if (const auto* whole = std::get_if<std::int64_t>(&value)) {
    appendNumber(out, *whole);
  } else {
    appendNumber(out, std::get<std::uint64_t>(value));
  }
}

void appendTime(std::string& out, WallTime at) {
  const auto sinceEpoch = std::chrono::floor<std::chrono::microseconds>(at.time_since_epoch());
  const auto seconds = std::chrono::floor<std::chrono::seconds>(sinceEpoch);
  const std::time_t whole = seconds.count();
  std::tm utc{};
  ::gmtime_r(&whole, &utc);
  char text[40];
  const std::size_t n = std::strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%S", &utc);
  out.append(text, n);
  std::snprintf(text, sizeof text, ".%06ldZ", static_cast<long>((sinceEpoch - seconds).count()));
  out += text;
}

// Keeps the line instead of writing it.
struct FormattingLog final : Log {
  FormattingLog(LogFormat lineFormat, WallTime time) : format(lineFormat), at(time) {}
  bool enabled(LogLevel) const override { return true; }
  void write(LogLevel level, std::string_view event, Fields fields) override {
    line = formatLogLine(format, at, level, event, fields);
  }

  const LogFormat format;
  const WallTime at;
  std::string line;
};

}  // namespace

std::string formatLogLine(LogFormat format, WallTime at, LogLevel level, std::string_view event,
                          Log::Fields fields) {
  std::string out;
  out.reserve(160);
  if (format == LogFormat::Text) {
    appendTime(out, at);
    out += ' ';
    out += name(level);
    out += ' ';
    appendKey(out, event);
    for (const LogField& field : fields) {
      // Text is for people. In JSON an event always has the same fields.
      if (const auto* text = std::get_if<std::string_view>(&field.value); text != nullptr && text->empty())
        continue;
      out += ' ';
      appendField(out, field.key);
      out += '=';
      appendValue(out, format, field.value);
    }
    return out;
  }
  out += "{\"time\":\"";
  appendTime(out, at);
  out += "\",\"level\":\"";
  out += name(level);
  out += "\",\"event\":\"";
  appendKey(out, event);
  out += '"';
  for (const LogField& field : fields) {
    out += ",\"";
    appendField(out, field.key);
    out += "\":";
    appendValue(out, format, field.value);
  }
  out += '}';
  return out;
}

LineLog::LineLog(Options options)
    : wall_(std::move(options.wall)),
      level_(options.level),
      writer_(LogOutput(options.format, std::move(options.file)), formatDropped()) {}

LineLog::LineLog(LogLevel level, LogOutput output)
    : level_(level), writer_(std::move(output), formatDropped()) {}

WallTime LineLog::now() const { return wall_ ? wall_() : WallTime(std::chrono::system_clock::now()); }

LogWriter::FormatDropped LineLog::formatDropped() const {
  return [this](LogFormat format, std::uint64_t lines) {
    FormattingLog log(format, now());
    log.warn("log_lines_dropped", {{"lines", lines}});
    return log.line;
  };
}

bool LineLog::enabled(LogLevel level) const { return level >= level_.load(std::memory_order_relaxed); }

void LineLog::write(LogLevel level, std::string_view event, Fields fields) {
  if (!enabled(level)) return;
  const WallTime at = now();
  writer_.write(level, [&](LogFormat format) { return formatLogLine(format, at, level, event, fields); });
}

void LineLog::change(LogLevel level, LogOutput output) {
  level_.store(level, std::memory_order_relaxed);
  writer_.redirect(std::move(output));
}

void LineLog::reopen() {
  const auto present = writer_.output();
  LogOutput fresh = openLogInTime(present->format(), present->file());
  if (writer_.output() == present) writer_.redirect(std::move(fresh));  // otherwise a reload has replaced it
}

std::uint64_t LineLog::lost() const { return writer_.dropped(); }

}  // namespace clusterkit
