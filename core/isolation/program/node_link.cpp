#include "isolation/program/node_link.hpp"

#include <unistd.h>

#include <bit>
#include <cerrno>
#include <cstdio>
#include <utility>
#include <variant>

#include "base/exit_code.hpp"

namespace clusterkit::isolation {
namespace {

constexpr std::size_t kLargestOrder = std::size_t{1} << 30;
constexpr std::size_t kMaxText = 32 * 1024;  // so that a line of the log fits into a frame

std::string cut(std::string_view text) { return std::string(text.substr(0, kMaxText)); }

// The process must exit: while one of its reads still waits on the channel, the node cannot see that the
// plugin has closed it.
[[noreturn]] void endWithoutChannel() {
  std::perror("clusterkit-sink: the channel to the node, descriptor 3");
  ::_exit(kExitPlugin);
}

LogLine::Field sentField(const LogField& field) {
  using Field = LogLine::Field;
  std::string key = cut(field.key);
  if (const auto* text = std::get_if<std::string_view>(&field.value))
    return {key, cut(*text), Field::kText, 0};
  if (const auto* id = std::get_if<LogField::Id>(&field.value))
    return {key, hex64(id->value), Field::kText, 0};
  if (const auto* flag = std::get_if<bool>(&field.value)) return {key, {}, Field::kFlag, *flag ? 1U : 0U};
  if (const auto* real = std::get_if<double>(&field.value))
    return {key, {}, Field::kDouble, std::bit_cast<std::uint64_t>(*real)};
  if (const auto* whole = std::get_if<std::int64_t>(&field.value))
    return {key, {}, Field::kSigned, static_cast<std::uint64_t>(*whole)};
  return {key, {}, Field::kUnsigned, std::get<std::uint64_t>(field.value)};
}

}  // namespace

class NodeLink::Instrument final : public Counter, public Gauge, public Timing {
 public:
  Instrument(NodeLink& link, Measure measure) : link_(link), measure_(std::move(measure)) {}
  void add(double by) override { set(by); }
  void observe(double seconds) override { set(seconds); }
  void set(double value) override {
    Measure measure = measure_;
    measure.bits = std::bit_cast<std::uint64_t>(value);
    link_.send(std::move(measure));
  }

 private:
  NodeLink& link_;
  const Measure measure_;
};

NodeLink::NodeLink() : frames_(kLargestOrder) {}
NodeLink::~NodeLink() = default;

std::optional<Message> NodeLink::receive() {
  for (;;) {
    if (auto message = frames_.next()) return message;
    char chunk[16 * 1024];
    const ssize_t got = ::read(kChannel, chunk, sizeof chunk);
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) return std::nullopt;
    frames_.add({chunk, static_cast<std::size_t>(got)});
  }
}

void NodeLink::send(const Message& message) {
  const std::string frame = frameOf(message);
  const std::lock_guard lock(sending_);
  for (std::string_view rest = frame; !rest.empty();) {
    const ssize_t sent = ::write(kChannel, rest.data(), rest.size());
    if (sent < 0 && errno != EINTR) endWithoutChannel();
    if (sent > 0) rest.remove_prefix(static_cast<std::size_t>(sent));
  }
}

void NodeLink::write(LogLevel level, std::string_view event, Fields fields) {
  LogLine line{static_cast<std::uint32_t>(level), cut(event), {}};
  for (const LogField& field : fields) line.fields.push_back(sentField(field));
  send(std::move(line));
}

NodeLink::Instrument& NodeLink::find(std::int32_t kind, std::string_view name, std::string_view help,
                                     const MetricLabels& labels) {
  Measure measure{kind, cut(name), std::string(help), {}, 0};
  for (const MetricLabel& label : labels)
    measure.labels.push_back({std::string(label.name), std::string(label.value)});
  const std::lock_guard lock(finding_);
  std::unique_ptr<Instrument>& instrument = instruments_[frameOf(measure)];
  if (!instrument) instrument = std::make_unique<Instrument>(*this, std::move(measure));
  return *instrument;
}

Counter& NodeLink::counter(std::string_view name, std::string_view help, const MetricLabels& labels) {
  return find(CK_METRIC_COUNTER, name, help, labels);
}

Gauge& NodeLink::gauge(std::string_view name, std::string_view help, const MetricLabels& labels) {
  return find(CK_METRIC_GAUGE, name, help, labels);
}

Timing& NodeLink::timing(std::string_view name, std::string_view help, const MetricLabels& labels) {
  return find(CK_METRIC_TIMING, name, help, labels);
}

}  // namespace clusterkit::isolation
