// Requests between stores as bytes: proto/store.proto is their schema.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "clients/cpp/sharding/store_message.hpp"

namespace clusterkit {

std::string encode(const StoreRequest& request);
std::string encode(const StoreReply& reply);
// Nothing for what is no such message.
std::optional<StoreRequest> decodeStoreRequest(std::string_view bytes);
std::optional<StoreReply> decodeStoreReply(std::string_view bytes);

}  // namespace clusterkit
