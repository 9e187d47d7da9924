#include "cli/output/words.hpp"

#include <time.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <initializer_list>

namespace clusterkit::cli {
namespace {

using std::chrono::seconds;

constexpr std::uint64_t kMinute = 60, kHour = 60 * kMinute, kDay = 24 * kHour;

struct InLargestUnit {
  std::string words;
  std::uint64_t unit, rest;  // seconds
};

InLargestUnit inLargestUnit(std::uint64_t all) {
  if (all >= kDay) return {counted(all / kDay, "day"), kDay, all % kDay};
  if (all >= kHour) return {std::to_string(all / kHour) + " h", kHour, all % kHour};
  if (all >= kMinute) return {std::to_string(all / kMinute) + " min", kMinute, all % kMinute};
  return {std::to_string(all) + " s", 1, 0};
}

std::string localTime(WallTime time, const char* format) {
  const time_t since = std::chrono::floor<seconds>(time.time_since_epoch()).count();
  tm parts{};
  char text[32] = "";
  ::localtime_r(&since, &parts);
  return {text, ::strftime(text, sizeof text, format, &parts)};
}

}  // namespace

std::string sizeInWords(std::uint64_t bytes) {
  constexpr std::array kUnits = {" KiB", " MiB", " GiB", " TiB"};
  if (bytes < 1024) return std::to_string(bytes) + " B";
  std::size_t unit = 0;
  for (; bytes >= 1024 * 1024 && unit + 1 < kUnits.size(); ++unit) bytes /= 1024;
  const std::uint64_t tenths = (bytes * 10 + 512) / 1024;
  if (tenths >= 100) return std::to_string((bytes + 512) / 1024) + kUnits[unit];
  return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + kUnits[unit];
}

std::string durationInWords(Duration time) {
  const auto millis = static_cast<std::uint64_t>(
      std::max<std::int64_t>(std::chrono::floor<std::chrono::milliseconds>(time).count(), 0));
  if (millis < 1000) return std::to_string(millis) + " ms";
  const InLargestUnit first = inLargestUnit(millis / 1000), second = inLargestUnit(first.rest);
  const bool isNextUnit = first.rest > 0 && second.unit * kMinute >= first.unit;
  return isNextUnit ? first.words + " " + second.words : first.words;
}

std::string ageInWords(WallTime time, WallTime now) {
  const std::int64_t age = std::chrono::duration_cast<seconds>(now - time).count();
  if (age > -2 && age < 2) return "just now";
  const std::string words = inLargestUnit(static_cast<std::uint64_t>(age < 0 ? -age : age)).words;
  return age < 0 ? "in " + words : words + " ago";
}

std::string counted(std::uint64_t count, const std::string& one, const std::string& several) {
  return std::to_string(count) + " " + (count == 1 ? one : several.empty() ? one + "s" : several);
}

std::optional<WallTime> timeOf(const std::string& text) {
  tm parts{};
  if (::strptime(text.c_str(), "%Y-%m-%dT%H:%M:%S", &parts) == nullptr) return std::nullopt;
  const seconds since(::timegm(&parts));
  const bool fits = since.count() >= 0 && since < std::chrono::floor<seconds>(WallTime::duration::max());
  return fits ? std::optional(WallTime(since)) : std::nullopt;
}

std::string clockTimeOf(WallTime time, WallTime now) {
  return localTime(time, localTime(time, "%F") == localTime(now, "%F") ? "%T" : "%F %T");
}

Span sizeSpan(std::uint64_t bytes) { return {std::to_string(bytes), Tone::Plain, sizeInWords(bytes)}; }

Span timeSpan(const std::string& rfc3339) {
  const auto time = timeOf(rfc3339);
  return {rfc3339, Tone::Plain, time ? ageInWords(*time, std::chrono::system_clock::now()) : ""};
}

Span stateSpan(const std::string& word) {
  const auto isOneOf = [&word](std::initializer_list<std::string_view> words) {
    return std::ranges::find(words, word) != words.end();
  };
  if (isOneOf({"active", "healthy", "passing", "running", "held", "whole", "completed", "done", "closed"}))
    return {word, Tone::Good};
  if (isOneOf({"down", "unhealthy", "critical", "offline", "unassigned", "failed", "failing", "stuck",
               "silent", "foreign", "refused", "evicted"}))
    return {word, Tone::Bad};
  if (isOneOf({"joining", "suspect",    "draining", "drained", "degraded",  "warning",   "moving",
               "paused",  "restarting", "starting", "awaited", "repairing", "cancelled", "under_replicated",
               "waiting", "deleting",   "leaving",  "absent",  "free",      "reserved"}))
    return {word, Tone::Warning};
  if (isOneOf({"left", "standby", "stopped", "removed"})) return {word, Tone::Faint};
  return {word, word == "leader" ? Tone::Strong : Tone::Plain};
}

}  // namespace clusterkit::cli
