#include "host/ports/log_shift.hpp"

#include <sstream>
#include <utility>

namespace clusterkit {
namespace {

constexpr const char* kShiftMark = "clusterkit.log-shift/1";

std::string headerOf(const LogShift& shift) {
  return std::string(kShiftMark) + ' ' + std::to_string(shift.index) + ' ' + std::to_string(shift.term) +
         ' ' + std::to_string(shift.founder.value) + '\n';
}

}  // namespace

LogShift LogShift::of(const SnapshotMeta& meta) {
  if (!meta.config.starts_with(kShiftMark)) return {};
  std::istringstream words(meta.config.substr(0, meta.config.find('\n')));
  std::string mark;
  LogShift shift;
  words >> mark >> shift.index >> shift.term >> shift.founder.value;
  return meta.config.starts_with(headerOf(shift)) ? shift : LogShift();
}

SnapshotMeta LogShift::toHost(SnapshotMeta meta) const {
  if (index == 0) return meta;
  meta.index.value += index;
  meta.term += term;
  meta.config.insert(0, headerOf(*this));
  return meta;
}

SnapshotMeta LogShift::toPlugin(SnapshotMeta meta) const {
  if (index == 0) return meta;
  if (meta.index.value <= index) return {};
  meta.index.value -= index;
  meta.term = pluginTerm(meta.term);
  meta.config.erase(0, headerOf(*this).size());
  return meta;
}

StoreImage LogShift::toPlugin(StoreImage image) const {
  for (std::uint64_t* one : {&image.commit, &image.first.value, &image.last.value, &image.highWater.value})
    *one = pluginIndex(*one);
  image.term = pluginTerm(image.term);
  image.lastTerm = pluginTerm(image.lastTerm);
  image.snapshot = toPlugin(std::move(image.snapshot));
  return image;
}

}  // namespace clusterkit
