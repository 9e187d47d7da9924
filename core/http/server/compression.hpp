// Compresses large JSON responses to GET and HEAD with gzip, for clients that accept it. Raw values and
// streams are not JSON, and secrets are only returned by writes, so none of them is compressed.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "http/common/message.hpp"
#include "http/server/responder.hpp"

namespace clusterkit::http {

// A body that many responses share is compressed once, so that pays off at a smaller size.
inline constexpr std::size_t kMinSharedGzipBytes = 4 * 1024, kMinGzipBytes = 32 * 1024;
// Compressing a list of this size takes about 3 ms. Larger ones are left to the render thread.
inline constexpr std::size_t kMaxInlineGzipBytes = 384 * 1024;
// A response with this Cache-Control is never compressed.
inline constexpr std::string_view kNoStoreNoTransform = "no-store, no-transform";

// Compresses at the fastest level. Throws std::exception if that fails.
std::string gzipped(std::string_view bytes);
// Adds the headers of a response whose body is compressed, and makes its ETag weak.
void markAsGzipped(Response& response);
// Returns whether a large response to this request is compressed.
bool takesGzip(const Request& request);

// An HTTP loop and its render thread share one Compressor, which must be owned by a shared_ptr. It remembers
// the compressed form of a shared body while somebody else keeps that body.
//
// One change may end thousands of waits at once. So after a wait, only a shared body is compressed.
class Compressor : public std::enable_shared_from_this<Compressor> {
 public:
  // Compresses the response on the loop if that is due. Returns false if that would take too long: the caller
  // then has to send the response through the render thread.
  bool tryCompress(const Request& request, Response& response, bool hasWaited);
  // Compresses what `responder` is given on the calling thread, which is the render thread. A large list is
  // thus compressed before the next one is written.
  void compressResponseOf(Responder& responder, bool hasWaited);

 private:
  bool compress(Response& response, std::size_t maxBytes, bool hasWaited);
  Bytes find(const Bytes& plain);
  void keep(const Bytes& plain, Bytes compressed);

  std::mutex mutex_;
  std::map<std::weak_ptr<const std::string>, Bytes, std::owner_less<>> compressed_;  // guarded by mutex_
};

}  // namespace clusterkit::http
