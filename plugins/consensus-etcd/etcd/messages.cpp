#include "etcd/messages.hpp"

#include <algorithm>
#include <clusterkit/fields.hpp>
#include <utility>

namespace clusterkit::etcd::v3 {
namespace {

using fields::Data;
using fields::Records;
using fields::Varint;
template <class... Field>
using Table = fields::Record<Field...>;

// A nested message is a vector here, even where there can be only one.
using HeaderTable =
    Table<Varint<1, &Header::cluster>, Varint<3, &Header::revision>, Varint<4, &Header::term>>;
using RecordTable = Table<Data<1, &Record::key>, Data<5, &Record::value>>;
using RangeTable = Table<Data<1, &KeyRange::key>, Data<2, &KeyRange::end>, Varint<3, &KeyRange::limit>>;

struct PutView {
  std::string_view key, value;
  LeaseId lease;
};
using PutTable = Table<Data<1, &PutView::key>, Data<2, &PutView::value>, Varint<3, &PutView::lease>>;

constexpr std::uint32_t kCompareVersion = 0, kCompareValue = 3;
constexpr std::uint32_t kEqual = 0, kGreater = 1;
// A version is compared with 0, which is the version of an absent key.
struct Compare {
  std::uint32_t target;
  std::string_view key, value;
  std::uint32_t result = kEqual;
};
using CompareTable = Table<Varint<1, &Compare::result>, Varint<2, &Compare::target>, Data<3, &Compare::key>,
                           Data<7, &Compare::value>>;

struct Operation {
  std::vector<KeyRange> read = {};
  std::vector<PutView> put = {};
  std::vector<KeyRange> erase = {};
};
using OperationTable = Table<Records<1, &Operation::read, RangeTable>, Records<2, &Operation::put, PutTable>,
                             Records<3, &Operation::erase, RangeTable>>;

struct Txn {
  std::vector<Compare> compare;
  std::vector<Operation> success;
};
using TxnTable = Table<Records<1, &Txn::compare, CompareTable>, Records<2, &Txn::success, OperationTable>>;

struct Found {
  std::vector<Record> records;
};
struct OperationResponse {
  std::vector<Found> read;
};
using OperationResponseTable =
    Table<Records<1, &OperationResponse::read, Table<Records<2, &Found::records, RecordTable>>>>;

struct Event {
  bool deleted = false;
  std::vector<Record> record;
};
using EventTable = Table<Varint<1, &Event::deleted>, Records<2, &Event::record, RecordTable>>;

// Notes whether one of the repeated texts is the alarm, as in "memberID:1 alarm:NOSPACE".
struct NoSpaceAlarm : fields::OneTag<8, fields::WireType::Bytes> {
  static bool read(fields::Input& in, StatusResponse& status, fields::Tag) {
    std::string_view text;
    if (!in.readBytes(text)) return false;
    if (text.find("NOSPACE") != std::string_view::npos) status.full = true;
    return true;
  }
};

template <class Of>
struct Only {
  Of value{};
};

template <class With, class Of>
std::string encoded(const Of& of) {
  std::string bytes(With::size(of), '\0');
  With::write(of, reinterpret_cast<std::uint8_t*>(bytes.data()));
  return bytes;
}

template <class With, class Of>
std::optional<Of> decoded(std::string_view bytes) {
  Of of{};
  if (!With::read(bytes, of)) return std::nullopt;
  return of;
}

}  // namespace

std::string readRequest(const std::vector<KeyRange>& ranges) {
  Txn txn;
  for (const KeyRange& range : ranges) txn.success.push_back({.read = {range}});
  return encoded<TxnTable>(txn);
}

std::string writeRequest(const Transaction& transaction) {
  Txn txn;
  for (const Condition& condition : transaction.conditions)
    txn.compare.push_back(condition.value ? Compare{kCompareValue, condition.key, *condition.value}
                                          : Compare{kCompareVersion, condition.key, {}});
  if (transaction.requiredKey)
    txn.compare.push_back({kCompareVersion, *transaction.requiredKey, {}, kGreater});
  for (const Put& put : transaction.puts) txn.success.push_back({.put = {{put.key, put.value, put.lease}}});
  for (const KeyRange& range : transaction.deletes)
    txn.success.push_back({.erase = {{range.key, range.end}}});
  return encoded<TxnTable>(txn);
}

std::string watchRequest(const KeyRange& range) {
  using Raw = Only<std::vector<KeyRange>>;
  return encoded<Table<Records<1, &Raw::value, RangeTable>>>(Raw{{KeyRange{range.key, range.end}}});
}

std::string loginRequest(std::string_view user, std::string_view password) {
  struct Login {
    std::string_view name, password;
  };
  return encoded<Table<Data<1, &Login::name>, Data<2, &Login::password>>>(Login{user, password});
}

std::string numberRequest(std::int64_t number) {
  using Raw = Only<std::int64_t>;
  return encoded<Table<Varint<1, &Raw::value>>>(Raw{number});
}

std::optional<Header> parseHeader(std::string_view response) {
  using Any = Only<std::vector<Header>>;
  const auto any = decoded<Table<Records<1, &Any::value, HeaderTable>>, Any>(response);
  if (!any || any->value.empty()) return std::nullopt;
  return any->value.back();
}

std::optional<TxnResponse> parseTxnResponse(std::string_view bytes) {
  struct Raw {
    bool succeeded = false;
    std::vector<OperationResponse> responses;
  };
  auto raw =
      decoded<Table<Varint<2, &Raw::succeeded>, Records<3, &Raw::responses, OperationResponseTable>>, Raw>(
          bytes);
  if (!raw) return std::nullopt;
  TxnResponse response{raw->succeeded, {}};
  for (OperationResponse& one : raw->responses)
    response.records.push_back(one.read.empty() ? std::vector<Record>() : std::move(one.read.back().records));
  return response;
}

std::optional<LeaseResponse> parseLeaseResponse(std::string_view bytes) {
  return decoded<Table<Varint<2, &LeaseResponse::id>, Varint<3, &LeaseResponse::ttl>>, LeaseResponse>(bytes);
}

std::optional<WatchResponse> parseWatchResponse(std::string_view bytes) {
  struct Raw {
    bool created = false, canceled = false;
    std::string reason;
    std::vector<Event> events;
  };
  auto raw = decoded<Table<Varint<3, &Raw::created>, Varint<4, &Raw::canceled>, Data<6, &Raw::reason>,
                           Records<11, &Raw::events, EventTable>>,
                     Raw>(bytes);
  if (!raw) return std::nullopt;
  WatchResponse response{raw->created, raw->canceled, std::move(raw->reason), {}};
  for (Event& event : raw->events) {
    if (event.record.empty()) return std::nullopt;
    Record& record = event.record.back();
    response.changes.push_back(
        {std::move(record.key), event.deleted ? std::nullopt : std::optional(std::move(record.value))});
  }
  return response;
}

std::optional<StatusResponse> parseStatusResponse(std::string_view bytes) {
  return decoded<Table<Varint<3, &StatusResponse::size>, NoSpaceAlarm, Varint<12, &StatusResponse::quota>>,
                 StatusResponse>(bytes);
}

std::optional<std::string> parseToken(std::string_view bytes) {
  using Raw = Only<std::string>;
  const auto raw = decoded<Table<Data<2, &Raw::value>>, Raw>(bytes);
  // gRPC aborts the process for metadata that is not printable.
  if (!raw || !std::ranges::all_of(raw->value, [](char c) { return c >= ' ' && c <= '~'; }))
    return std::nullopt;
  return raw->value;
}

std::optional<std::uint32_t> parseVoterCount(std::string_view memberList) {
  using Learner = Only<bool>;
  using Raw = Only<std::vector<Learner>>;
  const auto raw =
      decoded<Table<Records<2, &Raw::value, Table<Varint<5, &Learner::value>>>>, Raw>(memberList);
  if (!raw) return std::nullopt;
  return static_cast<std::uint32_t>(std::ranges::count(raw->value, false, &Learner::value));
}

}  // namespace clusterkit::etcd::v3
