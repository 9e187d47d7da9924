// The library nghttp2, which speaks HTTP/2 for gRPC checks. The first such check loads it. To use another
// function of nghttp2, add it to the list below.
#pragma once

#include <nghttp2/nghttp2.h>

namespace clusterkit {

// clang-format off
#define CLUSTERKIT_NGHTTP2_FUNCTIONS(F) \
  F(nghttp2_http2_strerror) F(nghttp2_session_callbacks_del) F(nghttp2_session_callbacks_new) \
  F(nghttp2_session_callbacks_set_on_data_chunk_recv_callback) F(nghttp2_session_callbacks_set_on_header_callback) \
  F(nghttp2_session_callbacks_set_on_stream_close_callback) F(nghttp2_session_client_new) F(nghttp2_session_del) \
  F(nghttp2_session_mem_recv) F(nghttp2_session_mem_send) F(nghttp2_session_want_read) F(nghttp2_strerror) \
  F(nghttp2_submit_request) F(nghttp2_submit_settings)
// clang-format on

struct Nghttp2 {
#define CLUSTERKIT_NGHTTP2_MEMBER(name) decltype(&::name) name;
  CLUSTERKIT_NGHTTP2_FUNCTIONS(CLUSTERKIT_NGHTTP2_MEMBER)
#undef CLUSTERKIT_NGHTTP2_MEMBER
};

// Loads the library on the first call. Throws std::runtime_error if it is not installed. [any]
const Nghttp2& nghttp2();

}  // namespace clusterkit
