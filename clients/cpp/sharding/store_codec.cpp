#include "clients/cpp/sharding/store_codec.hpp"

#include "cluster/fields/record_fields.hpp"

namespace clusterkit {

std::string_view toString(StoreRequest::Kind kind) {
  switch (kind) {
    case StoreRequest::Kind::Keep: return "keep";
    case StoreRequest::Kind::Read: return "read";
    case StoreRequest::Kind::BeginCopy: return "begin_copy";
    case StoreRequest::Kind::EndCopy: return "end_copy";
    case StoreRequest::Kind::Finish: return "finish";
    case StoreRequest::Kind::Settle: return "settle";
  }
  return {};
}

std::string_view toString(StoreReply::Code code) {
  switch (code) {
    case StoreReply::Code::Done: return "done";
    case StoreReply::Code::OldEpoch: return "old_epoch";
    case StoreReply::Code::NotReady: return "not_ready";
    case StoreReply::Code::NotWhole: return "not_whole";
    case StoreReply::Code::Replaced: return "replaced";
  }
  return {};
}

namespace fields {

auto tableOf(Type<WriteVersion>) -> Table<Varint<1, &WriteVersion::epoch>, Varint<2, &WriteVersion::number>,
                                          Data<3, &WriteVersion::writer>>;
auto tableOf(Type<VersionedValue>)
    -> Table<Message<1, &VersionedValue::version>, Message<2, &VersionedValue::bytes>>;
auto tableOf(Type<StoreRequest>)
    -> Table<Word<1, &StoreRequest::kind>, Varint<2, &StoreRequest::partition>,
             Varint<3, &StoreRequest::epoch>, Data<4, &StoreRequest::key>, Message<5, &StoreRequest::value>,
             Varint<6, &StoreRequest::cluster>>;
auto tableOf(Type<StoreReply>) -> Table<Word<1, &StoreReply::code>, Varint<2, &StoreReply::epoch>,
                                        Varint<3, &StoreReply::run>, Message<4, &StoreReply::value>>;

}  // namespace fields

std::string encode(const StoreRequest& request) { return fields::encode(request); }
std::string encode(const StoreReply& reply) { return fields::encode(reply); }

std::optional<StoreRequest> decodeStoreRequest(std::string_view bytes) {
  StoreRequest request;
  return fields::decode(bytes, request) ? std::optional(std::move(request)) : std::nullopt;
}

std::optional<StoreReply> decodeStoreReply(std::string_view bytes) {
  StoreReply reply;
  return fields::decode(bytes, reply) ? std::optional(std::move(reply)) : std::nullopt;
}

}  // namespace clusterkit
