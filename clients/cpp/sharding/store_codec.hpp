// Encodes and decodes the messages between stores. proto/store.proto is their schema.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "clients/cpp/sharding/store_message.hpp"

namespace clusterkit {

std::string encode(const StoreRequest& request);
std::string encode(const StoreReply& reply);
// Both functions return nothing if the bytes are not such a message.
std::optional<StoreRequest> decodeStoreRequest(std::string_view bytes);
std::optional<StoreReply> decodeStoreReply(std::string_view bytes);

}  // namespace clusterkit
