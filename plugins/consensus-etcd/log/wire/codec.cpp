#include "log/wire/codec.hpp"

#include <clusterkit/consensus_engine.h>

#include <algorithm>
#include <charconv>
#include <clusterkit/checksum.hpp>
#include <clusterkit/fields.hpp>
#include <clusterkit/types.hpp>
#include <cstring>
#include <set>
#include <type_traits>

namespace clusterkit::etcd {
namespace {

constexpr char kVersion = 1;
constexpr std::string_view kOwnerIntro = "clusterkit/1 ";
constexpr std::uint64_t kMaxParts = 1 << 16;
// Indexes and epochs stay below this, so that incrementing them cannot overflow.
constexpr std::uint64_t kHighestNumber = std::uint64_t{1} << 62;

using fields::Data, fields::Fixed64, fields::Varint;
template <class... Field>
using Table = fields::Record<Field...>;

// A field whose member is a single struct, encoded with the table `Inner`.
template <int number, auto member, class Inner>
struct Nested : fields::OneTag<number, fields::WireType::Bytes> {
  template <class Of>
  static std::size_t size(const Of& of) {
    return fields::sizeWithLength(Nested::tag, Inner::size(of.*member));
  }
  template <class Of>
  static std::uint8_t* write(const Of& of, std::uint8_t* at) {
    return Inner::write(of.*member, fields::writeLength(Nested::tag, Inner::size(of.*member), at));
  }
  template <class Of>
  static bool read(fields::Input& in, Of& of, fields::Tag) {
    std::string_view bytes;
    return in.readBytes(bytes) && Inner::read(bytes, of.*member);
  }
};

template <class Value>
struct Layout;
template <>
struct Layout<Position> : Table<Varint<1, &Position::index>, Varint<2, &Position::epoch>,
                                Fixed64<3, &Position::hash>, Varint<4, &Position::bytes>> {};
template <>
struct Layout<Member> : Table<Fixed64<1, &Member::id>, Data<2, &Member::endpoint>,
                              Data<3, &Member::publicKey>, Varint<4, &Member::learner>> {};
template <>
struct Layout<Members> : Table<Varint<1, &Members::index>, fields::Records<2, &Members::all, Layout<Member>>,
                               fields::Fixed64s<3, &Members::removed>> {};
template <>
struct Layout<Checkpoint>
    : Table<Nested<1, &Checkpoint::at, Layout<Position>>, Nested<2, &Checkpoint::members, Layout<Members>>> {
};
template <>
struct Layout<Manifest>
    : Table<Nested<1, &Manifest::checkpoint, Layout<Checkpoint>>, Varint<2, &Manifest::epoch>,
            Varint<3, &Manifest::size>, Fixed64<4, &Manifest::checksum>> {};
template <>
struct Layout<Leader> : Table<Fixed64<1, &Leader::member>, Varint<2, &Leader::epoch>,
                              Fixed64<3, &Leader::run>, Fixed64<4, &Leader::lease>> {};
template <>
struct Layout<Successor> : Table<Fixed64<1, &Successor::member>, Varint<2, &Successor::epoch>> {};
template <>
struct Layout<Holder> : Table<Varint<1, &Holder::boot>, Fixed64<2, &Holder::run>, Fixed64<3, &Holder::lease>,
                              Varint<4, &Holder::seconds>, Varint<5, &Holder::unreachableEpoch>> {};
template <>
struct Layout<Note> : Table<Fixed64<1, &Note::cluster>, Varint<2, &Note::isReply>, Varint<3, &Note::applied>,
                            Varint<4, &Note::needs>, Varint<5, &Note::full>> {};
// This table has only the header. The hash chain protects the body.
template <>
struct Layout<Batch> : Table<Nested<1, &Batch::before, Layout<Position>>,
                             Nested<2, &Batch::after, Layout<Position>>, Varint<3, &Batch::parts>> {};

struct Envelope {
  std::string_view header, body;
};
using EnvelopeLayout = Table<Data<1, &Envelope::header>, Data<2, &Envelope::body>>;
using EntryLayout = Table<fields::Choice<1, &Entry::type, EntryType::Election>, Data<2, &Entry::data>>;
using BodyLayout = Table<fields::Records<1, &Batch::entries, EntryLayout>>;

template <class Of, class Value>
std::string versioned(const Value& value) {
  std::string bytes(1 + Of::size(value), kVersion);
  Of::write(value, reinterpret_cast<std::uint8_t*>(bytes.data() + 1));
  return bytes;
}

template <class Of, class Value>
bool readVersioned(std::string_view bytes, Value& value) {
  return !bytes.empty() && bytes.front() == kVersion && Of::read(bytes.substr(1), value);
}

bool isSound(const Position& at) { return at.index < kHighestNumber && at.epoch < kHighestNumber; }
bool isSound(const Members& members) {
  std::set<std::uint64_t> ids{0};
  const auto isNew = [&](const Member& member) { return ids.insert(member.id).second; };
  return !members.all.empty() && std::all_of(members.all.begin(), members.all.end(), isNew);
}
bool isSound(const Checkpoint& checkpoint) {
  return checkpoint.at.index != 0 && isSound(checkpoint.at) && isSound(checkpoint.members) &&
         checkpoint.members.index <= checkpoint.at.index;
}
bool isSound(const Manifest& manifest) { return isSound(manifest.checkpoint); }
bool isSound(const Leader& leader) { return leader.member != 0 && leader.epoch != 0; }
bool isSound(const Successor& successor) { return successor.member != 0; }
bool isSound(const Holder& holder) { return holder.seconds <= UINT32_MAX / 4; }
bool isSound(const Note& note) { return note.cluster != 0; }
bool isSound(const Batch& batch) {
  return isSound(batch.after) && batch.before.index < batch.after.index && batch.after.epoch != 0 &&
         batch.before.epoch <= batch.after.epoch && batch.parts <= kMaxParts;
}

}  // namespace

template <class Value>
std::string encode(const Value& value) {
  std::string bytes = versioned<Layout<Value>>(value);
  const std::uint64_t sum = crc64(bytes);
  return bytes.append(reinterpret_cast<const char*>(&sum), sizeof sum);
}

template <class Value>
std::optional<Value> decode(std::string_view bytes) {
  std::uint64_t sum = 0;
  if (bytes.size() <= sizeof sum) return std::nullopt;
  const std::string_view summed = bytes.substr(0, bytes.size() - sizeof sum);
  std::memcpy(&sum, bytes.data() + summed.size(), sizeof sum);
  Value value;
  if (sum != crc64(summed) || !readVersioned<Layout<Value>>(summed, value) || !isSound(value))
    return std::nullopt;
  // A transaction compares `head` with the bytes that this version writes.
  if constexpr (std::is_same_v<Value, Position>)
    if (encode(value) != bytes) return std::nullopt;
  return value;
}

#define CK_ETCD_CODEC(Value)                 \
  template std::string encode(const Value&); \
  template std::optional<Value> decode(std::string_view)
CK_ETCD_CODEC(Position);
CK_ETCD_CODEC(Members);
CK_ETCD_CODEC(Checkpoint);
CK_ETCD_CODEC(Manifest);
CK_ETCD_CODEC(Leader);
CK_ETCD_CODEC(Successor);
CK_ETCD_CODEC(Holder);
CK_ETCD_CODEC(Note);
#undef CK_ETCD_CODEC

std::string encodeBatch(const Batch& batch) {
  const std::string header = encode(batch);
  return versioned<EnvelopeLayout>(Envelope{header, batch.parts == 0 ? batch.body : std::string_view()});
}

std::optional<Batch> decodeBatch(std::string_view bytes) {
  Envelope envelope;
  if (!readVersioned<EnvelopeLayout>(bytes, envelope)) return std::nullopt;
  std::optional<Batch> batch = decode<Batch>(envelope.header);
  if (!batch || envelope.body.empty() != (batch->parts != 0)) return std::nullopt;
  batch->body = envelope.body;
  return batch;
}

std::string encodeBody(const Batch& batch) { return versioned<BodyLayout>(batch); }

bool decodeBody(Batch& batch) {
  if (!readVersioned<BodyLayout>(batch.body, batch)) return false;
  Position at = batch.before;
  for (Entry& entry : batch.entries) {
    if (entry.type < EntryType::Command) return false;
    if (entry.type == EntryType::Members && !decode<Members>(entry.data)) return false;
    entry.at = at = at.next(batch.after.epoch, entry.type, entry.data);
  }
  return at == batch.after;
}

std::string encodeOwner(std::uint64_t cluster) { return std::string(kOwnerIntro) + hex64(cluster); }

std::optional<std::uint64_t> decodeOwner(std::string_view bytes) {
  if (!bytes.starts_with(kOwnerIntro)) return std::nullopt;
  return numberInHex(bytes.substr(kOwnerIntro.size()));
}

std::optional<std::uint64_t> numberInHex(std::string_view sixteenDigits) {
  std::uint64_t number = 0;
  std::from_chars(sixteenDigits.data(), sixteenDigits.data() + sixteenDigits.size(), number, 16);
  return hex64(number) == sixteenDigits ? std::optional(number) : std::nullopt;
}

std::string encodeTicket(std::uint64_t cluster, std::uint64_t ticket) {
  return hex64(cluster) + hex64(ticket);
}

bool isEarlierLog(std::uint64_t log, std::uint64_t than) {
  // The ids of two recoveries from one generation begin at random, and are usually further apart than this.
  constexpr std::uint16_t kMaxChanges = 255;
  if (log == than || !CK_SAME_CLUSTER(log, than)) return false;
  if (log >> 16 != than >> 16) return log < than;
  return static_cast<std::uint16_t>(than - log) <= kMaxChanges;
}

bool mayReplaceTicket(std::string_view bytes, std::uint64_t cluster) {
  const std::optional<std::uint64_t> holder = numberInHex(bytes.substr(0, 16));
  return holder && (*holder == cluster || isEarlierLog(*holder, cluster));
}

}  // namespace clusterkit::etcd
