// The .proto files say what the tables of fields write: the same fields, under the same numbers, of the same
// types, down to the innermost record.
#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>
#include <gtest/gtest.h>

#include <fstream>
#include <set>

#include "cluster/codec/command_tables.hpp"
#include "cluster/codec/event_tables.hpp"
#include "cluster/codec/snapshot_format.hpp"
#include "cluster/replication/peer_messages.hpp"
#include "controller/leader_requests.hpp"

namespace clusterkit::fields {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;

// The fields of one message, and those that a table has.
class Comparison {
 public:
  explicit Comparison(const Descriptor& message) : message_(message) {}
  ~Comparison() {
    for (int i = 0; i < message_.field_count(); ++i)
      EXPECT_TRUE(met_.count(message_.field(i)->number()))
          << message_.field(i)->full_name() << " has no table";
  }

  template <class... Field>
  void table(const Record<Field...>&) {
    (look(static_cast<const Field*>(nullptr)), ...);
  }
  template <auto name, class Of, class Member, Member Of::*value>
  void table(const Named<name, value>&) {
    look(static_cast<const Data<1, name>*>(nullptr));
    table(TableOf<Member>());
  }
  template <class T>
  void body(std::size_t number) {
    const FieldDescriptor* field = find(static_cast<int>(number), WireType::Bytes);
    if (field) inner(*field, static_cast<const T*>(nullptr));
  }

 private:
  template <class As, int number, auto member>
  void look(const NumberField<As, number, member>*) {
    if (const FieldDescriptor* field = find(number, As::type)) {
      EXPECT_FALSE(field->is_repeated()) << field->full_name();
      EXPECT_FALSE(field->has_presence()) << field->full_name();
    }
  }
  template <class As, int number, auto member>
  void look(const OptionalNumber<As, number, member>*) {
    const FieldDescriptor* field = find(number, As::type);
    EXPECT_TRUE(field == nullptr || field->has_presence()) << number;
  }
  template <class As, int number, auto member>
  void look(const NumberList<As, number, member>*) {
    const FieldDescriptor* field = find(number, As::type);
    EXPECT_TRUE(field == nullptr || field->is_packed()) << number;
  }
  template <int number, auto member>
  void look(const Data<number, member>*) {
    if (const FieldDescriptor* field = find(number, WireType::Bytes)) {
      EXPECT_NE(field->type(), FieldDescriptor::TYPE_MESSAGE) << field->full_name();
      EXPECT_FALSE(field->is_repeated()) << field->full_name();
    }
  }
  template <int number, class Of, class Member, Member Of::*member>
  void look(const Message<number, member>*) {
    const FieldDescriptor* field = find(number, WireType::Bytes);
    if (field) inner(*field, static_cast<const Member*>(nullptr));
  }

  template <class T>
  void inner(const FieldDescriptor& field, const T*) {
    Comparison(*field.message_type()).table(TableOf<T>());
  }
  void inner(const FieldDescriptor& field, const EventWindow*) {
    EXPECT_EQ(field.message_type()->name(), "EventRecord");
  }
  void inner(const FieldDescriptor& field, const std::string*) {
    EXPECT_EQ(field.type(), FieldDescriptor::TYPE_BYTES) << field.full_name();
  }
  template <class T>
  void inner(const FieldDescriptor& field, const std::shared_ptr<const T>*) {
    inner(field, static_cast<const T*>(nullptr));
  }
  template <class T>
  void inner(const FieldDescriptor& field, const std::optional<T>*) {
    EXPECT_TRUE(field.has_presence()) << field.full_name();
    inner(field, static_cast<const T*>(nullptr));
  }
  template <class T>
  void inner(const FieldDescriptor& field, const std::vector<T>*) {
    EXPECT_TRUE(field.is_repeated()) << field.full_name();
    inner(field, static_cast<const T*>(nullptr));
  }
  template <class Key, class T>
  void inner(const FieldDescriptor& field, const std::map<Key, T>*) {
    EXPECT_TRUE(field.is_repeated()) << field.full_name();
    inner(field, static_cast<const std::pair<Key, T>*>(nullptr));
  }

  const FieldDescriptor* find(int number, WireType type) {
    const FieldDescriptor* field = message_.FindFieldByNumber(number);
    EXPECT_TRUE(met_.insert(number).second) << message_.full_name() << " has two fields " << number;
    EXPECT_TRUE(field) << message_.full_name() << " has no field " << number;
    EXPECT_TRUE(field == nullptr || typeOf(*field) == type) << message_.full_name() << " " << number;
    return field;
  }
  static WireType typeOf(const FieldDescriptor& field) {
    switch (field.type()) {
      case FieldDescriptor::TYPE_FIXED64: return WireType::Fixed64;
      case FieldDescriptor::TYPE_MESSAGE:
      case FieldDescriptor::TYPE_STRING:
      case FieldDescriptor::TYPE_BYTES: return WireType::Bytes;
      case FieldDescriptor::TYPE_BOOL:
      case FieldDescriptor::TYPE_UINT32:
      case FieldDescriptor::TYPE_UINT64:
      case FieldDescriptor::TYPE_INT64: return WireType::Varint;
      default: return WireType::EndGroup;  // the tables write none of these
    }
  }

  const Descriptor& message_;
  std::set<int> met_;
};

class Schema : public testing::Test {
 protected:
  Schema() {
    std::ifstream in(SCHEMA_DESCRIPTORS, std::ios::binary);
    google::protobuf::FileDescriptorSet files;
    EXPECT_TRUE(files.ParseFromIstream(&in));
    for (const auto& file : files.file()) pool_.BuildFile(file);
  }
  const Descriptor& message(const std::string& name) {
    const Descriptor* found = pool_.FindMessageTypeByName("clusterkit.proto." + name);
    if (found == nullptr) throw std::runtime_error("the schema has no " + name);
    return *found;
  }
  template <class Head, std::size_t first, class Bodies, std::size_t kinds>
  void compare(const std::string& name, const OneOfRecords<Head, first, Bodies, kinds>&) {
    Comparison comparison(message(name));
    comparison.table(TableOf<Head>());
    [&]<std::size_t... kind>(std::index_sequence<kind...>) {
      (comparison.body<std::variant_alternative_t<kind, Bodies>>(first + kind), ...);
    }
    (std::make_index_sequence<kinds>());
  }

  google::protobuf::DescriptorPool pool_;
};

TEST_F(Schema, SaysWhatCommandsAre) { compare("Command", CommandRecord()); }
TEST_F(Schema, SaysWhatEventsAre) { compare("EventRecord", EventRecord()); }
TEST_F(Schema, SaysWhatNodesTellEachOther) { compare("PeerMessage", PeerRecord()); }
TEST_F(Schema, SaysWhatTheLeaderIsAskedFor) {
  compare("Duty", DutyRecord());
  Comparison(message("DutyResult")).table(TableOf<DutyResult>());
}

// What a snapshot has of each collection. Events have a test of their own.
template <class Kept>
struct RecordIn;
template <class V>
struct RecordIn<PersistentMap<V>> {
  using Type = std::remove_cvref_t<decltype(recordOf(std::declval<EntryOf<V>&>()))>;
};
template <>
struct RecordIn<std::shared_ptr<const PartitionMap>> {
  using Type = PartitionRecord;
};
template <>
struct RecordIn<EventWindow> {
  using Type = EventWindow;
};
template <>
struct RecordIn<PersistentMap<OlderEvent>> : RecordIn<EventWindow> {};

TEST_F(Schema, SaysWhatSnapshotsHold) {
  Comparison record(message("SnapshotRecord"));
  record.body<SnapshotHeader>(kHeaderField);
  record.body<SnapshotTrailer>(kTrailerField);
  Collections::forEach([&]<class Each>() {
    using Kept = std::remove_cvref_t<decltype(std::declval<ClusterState>().*Each::member)>;
    record.body<typename RecordIn<Kept>::Type>(Each::field);
  });
}

}  // namespace
}  // namespace clusterkit::fields
