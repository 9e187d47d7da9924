#include "isolation/messages.hpp"

#include <clusterkit/fields.hpp>
#include <cstring>
#include <type_traits>
#include <utility>

namespace clusterkit::isolation {
namespace {

using fields::Data;
using fields::Fixed64;
using fields::Record;
using fields::Records;
using fields::Varint;

constexpr std::string_view kFrameMark = "\xC7ks";
constexpr std::size_t kKindAt = 3, kLengthAt = 4, kHeadSize = 8;

using ValueTable = Record<Data<1, &Create::Value::key>, Data<2, &Create::Value::text>,
                          Data<3, &Create::Value::origin>, Data<4, &Create::Value::comment>>;
using OptionTable =
    Record<Data<1, &Reply::Option::name>, Data<2, &Reply::Option::fallback>, Data<3, &Reply::Option::choices>,
           Data<4, &Reply::Option::help>, Varint<5, &Reply::Option::type>, Varint<6, &Reply::Option::flags>,
           Varint<7, &Reply::Option::hasFallback>, Varint<8, &Reply::Option::min>,
           Varint<9, &Reply::Option::max>>;
using FieldTable = Record<Data<1, &LogLine::Field::key>, Data<2, &LogLine::Field::text>,
                          Varint<3, &LogLine::Field::type>, Fixed64<4, &LogLine::Field::bits>>;
using LabelTable = Record<Data<1, &Measure::Label::name>, Data<2, &Measure::Label::value>>;
using TextTable = Record<Data<1, &Text::text>>;
using TrialOptionTable =
    Record<Data<1, &Trial::Option::name>, Data<2, &Trial::Option::text>, Varint<3, &Trial::Option::number>,
           Records<4, &Trial::Option::items, TextTable>>;

template <class Of>
struct Table;
template <>
struct Table<Load> : Record<Varint<1, &Load::protocol>, Data<2, &Load::kind>, Data<3, &Load::id>> {};
template <>
struct Table<Create>
    : Record<Data<1, &Create::sink>, Data<2, &Create::origin>, Records<3, &Create::values, ValueTable>,
             Data<4, &Create::baseFolder>, Data<5, &Create::dataDir>,
             Records<6, &Create::hostKeys, TextTable>, Varint<7, &Create::concurrency>,
             Varint<8, &Create::logLevel>, Records<9, &Create::provided, ValueTable>> {};
template <>
struct Table<Deliver>
    : Record<Varint<1, &Deliver::seq>, Varint<2, &Deliver::index>, Varint<3, &Deliver::epoch>,
             Data<4, &Deliver::id>, Data<5, &Deliver::type>, Data<6, &Deliver::subject>,
             Data<7, &Deliver::json>, Varint<8, &Deliver::wallNs>, Varint<9, &Deliver::attempt>,
             Varint<10, &Deliver::deadline>, Varint<11, &Deliver::delivery>, Varint<12, &Deliver::logLevel>> {
};
template <>
struct Table<DeliverBatch> : Record<Records<1, &DeliverBatch::events, Table<Deliver>>> {};
template <>
struct Table<Stop> : Record<Varint<1, &Stop::deadline>> {};
template <>
struct Table<Reply>
    : Record<Varint<1, &Reply::status>, Data<2, &Reply::text>, Varint<3, &Reply::ofConfiguration>,
             Varint<4, &Reply::pid>, Records<5, &Reply::options, OptionTable>, Varint<6, &Reply::maxBatch>,
             Data<7, &Reply::whyNotCreated>> {};
template <>
struct Table<Answer>
    : Record<Varint<1, &Answer::delivery>, Varint<2, &Answer::status>, Data<3, &Answer::text>,
             Varint<4, &Answer::retryAfter>, Varint<5, &Answer::done>> {};
template <>
struct Table<LogLine>
    : Record<Varint<1, &LogLine::level>, Data<2, &LogLine::event>, Records<3, &LogLine::fields, FieldTable>> {
};
template <>
struct Table<Measure> : Record<Varint<1, &Measure::kind>, Data<2, &Measure::name>, Data<3, &Measure::help>,
                               Records<4, &Measure::labels, LabelTable>, Fixed64<5, &Measure::bits>> {};
template <>
struct Table<Fatal> : Record<Data<1, &Fatal::text>> {};
template <>
struct Table<Trial> : Record<Records<1, &Trial::options, TrialOptionTable>, Data<2, &Trial::instance>,
                             Data<3, &Trial::dataDir>, Varint<4, &Trial::log>, Varint<5, &Trial::maxMessage>,
                             Varint<6, &Trial::member>, Varint<7, &Trial::bootstraps>,
                             Varint<8, &Trial::toLead>, Varint<9, &Trial::node>, Data<10, &Trial::endpoint>,
                             Data<11, &Trial::key>, Varint<12, &Trial::nodesVote>> {};
template <>
struct Table<TrialResult> : Record<Varint<1, &TrialResult::member>, Varint<2, &TrialResult::wrote>,
                                   Varint<3, &TrialResult::reachedEngine>, Varint<4, &TrialResult::problem>,
                                   Data<5, &TrialResult::text>, Varint<6, &TrialResult::voter>> {};

template <class Of>
constexpr bool kHasFields = !std::is_empty_v<Of>;

template <std::size_t kind = 0>
Message decode(std::size_t found, std::string_view bytes) {
  if constexpr (kind == std::variant_size_v<Message>) {
    refuseGarbage();
  } else {
    if (found != kind) return decode<kind + 1>(found, bytes);
    using Of = std::variant_alternative_t<kind, Message>;
    Of message{};
    if constexpr (kHasFields<Of>) {
      if (!Table<Of>::read(bytes, message)) refuseGarbage();
    }
    return message;
  }
}

}  // namespace

void refuseGarbage() { throw ProcessEnded("its process has written garbage to the channel"); }

std::string frameOf(const Message& message) {
  std::string frame(kHeadSize, '\0');
  std::visit(
      [&frame]<class Of>([[maybe_unused]] const Of& body) {
        if constexpr (kHasFields<Of>) {
          frame.resize(kHeadSize + Table<Of>::size(body));
          Table<Of>::write(body, reinterpret_cast<std::uint8_t*>(frame.data()) + kHeadSize);
        }
      },
      message);
  const auto length = static_cast<std::uint32_t>(frame.size() - kHeadSize);
  kFrameMark.copy(frame.data(), kFrameMark.size());
  frame[kKindAt] = static_cast<char>(message.index());
  std::memcpy(frame.data() + kLengthAt, &length, sizeof length);
  return frame;
}

void FrameReader::add(std::string_view bytes) {
  bytes_.erase(0, std::exchange(taken_, 0));
  bytes_ += bytes;
}

std::optional<Message> FrameReader::next() {
  const std::string_view rest = std::string_view(bytes_).substr(taken_);
  if (!kFrameMark.starts_with(rest.substr(0, kFrameMark.size()))) refuseGarbage();
  if (rest.size() < kHeadSize) return std::nullopt;
  std::uint32_t length = 0;
  std::memcpy(&length, rest.data() + kLengthAt, sizeof length);
  if (length > largest_) refuseGarbage();
  if (rest.size() - kHeadSize < length) return std::nullopt;
  taken_ += kHeadSize + length;
  return decode(static_cast<unsigned char>(rest[kKindAt]), rest.substr(kHeadSize, length));
}

}  // namespace clusterkit::isolation
