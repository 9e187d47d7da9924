#include "http/server/compression.hpp"

#include <Poco/DeflatingStream.h>

#include <algorithm>
#include <limits>
#include <sstream>
#include <stdexcept>
#include <thread>
#include <utility>

#include "http/server/accept.hpp"

namespace clusterkit::http {
namespace {

bool isCompressible(const Response& response) {
  return response.body.view().size() >= kMinSharedGzipBytes && response.status == 200 &&
         response.contentType == kJson && response.cacheControl != kNoStoreNoTransform &&
         !std::ranges::contains(response.headers, std::string_view("Content-Encoding"), &Header::name);
}

}  // namespace

std::string gzipped(std::string_view bytes) {
  constexpr int kFastest = 1;  // Other responses wait meanwhile.
  std::ostringstream out;
  Poco::DeflatingOutputStream gzip(out, Poco::DeflatingStreamBuf::STREAM_GZIP, kFastest);
  gzip.write(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  gzip.close();
  if (!gzip || !out) throw std::runtime_error("a response could not be compressed");
  std::string compressed = std::move(out).str();
  compressed.shrink_to_fit();
  return compressed;
}

// A strong ETag promises equal bytes (RFC 9110, section 8.8.1).
void markAsGzipped(Response& response) {
  for (Header& header : response.headers)
    if (header.name == "ETag" && !header.value.starts_with("W/")) header.value.insert(0, "W/");
  response.with("Content-Encoding", "gzip").with("Vary", "Accept-Encoding");
}

bool takesGzip(const Request& request) {
  return (request.method == Method::get || request.method == Method::head) && acceptsGzip(request);
}

bool Compressor::tryCompress(const Request& request, Response& response, bool hasWaited) {
  if (!isCompressible(response)) return true;
  if (takesGzip(request)) return compress(response, kMaxInlineGzipBytes, hasWaited);
  if (response.cacheControl == kRevalidate) response.with("Vary", "Accept-Encoding");  // Caches may store it.
  return true;
}

// Offloaded work may pass its responder on, for example to the node loop, which must not compress.
void Compressor::compressResponseOf(Responder& responder, bool hasWaited) {
  responder.beforeAnswer(
      [self = shared_from_this(), hasWaited, thread = std::this_thread::get_id()](Response& response) {
        if (std::this_thread::get_id() == thread && isCompressible(response))
          self->compress(response, std::numeric_limits<std::size_t>::max(), hasWaited);
      });
}

// Returns false if the body has more than `maxBytes`, and has not been compressed before.
bool Compressor::compress(Response& response, std::size_t maxBytes, bool hasWaited) {
  Bytes plain = std::move(response.body).share();
  const bool isShared = plain.use_count() > 1;
  response.body = Body(plain);
  if (!isShared && (hasWaited || plain->size() < kMinGzipBytes)) return true;
  Bytes compressed = isShared ? find(plain) : nullptr;
  if (!compressed) {
    if (plain->size() > maxBytes) return false;
    try {
      compressed = std::make_shared<const std::string>(gzipped(*plain));
    } catch (const std::exception& failure) {
      response = errorResponse({ErrorCode::internal, failure.what(), Applied::no});
      return true;
    }
    if (isShared) keep(plain, compressed);
  }
  response.body = Body(std::move(compressed));
  markAsGzipped(response);
  return true;
}

Bytes Compressor::find(const Bytes& plain) {
  const std::lock_guard lock(mutex_);
  const auto known = compressed_.find(plain);
  return known != compressed_.end() ? known->second : nullptr;
}

void Compressor::keep(const Bytes& plain, Bytes compressed) {
  const std::lock_guard lock(mutex_);
  std::erase_if(compressed_, [](const auto& entry) { return entry.first.expired(); });
  compressed_.insert_or_assign(plain, std::move(compressed));
}

}  // namespace clusterkit::http
