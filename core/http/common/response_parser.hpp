// Parses HTTP/1 responses, for all clients and for checks.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "http/common/message.hpp"

namespace clusterkit::http {

struct ResponseHead {
  int status = 0;
  std::string reason;
  Headers headers;
};

// ResponseParser parses one response incrementally, and skips interim responses (1xx). It does no I/O. Only
// one thread at a time may use it.
class ResponseParser {
 public:
  struct Options {
    // A head of this many bytes or more makes the response Broken.
    std::size_t longestHead = 1024 * 1024;
    // Set this to false for the response to a HEAD request.
    bool hasBody = true;
  };
  enum class Progress : std::uint8_t { Incomplete, Whole, Broken };

  ResponseParser() : ResponseParser(Options{}) {}
  explicit ResponseParser(const Options& options);
  ~ResponseParser();

  // Parses the next bytes from the server.
  Progress take(std::string_view bytes);
  // Reports that the server has closed the connection. The result is Whole or Broken.
  Progress end();
  Progress progress() const { return progress_; }

  // Returns true once any byte has arrived.
  bool began() const { return began_; }
  // Returns true once head() is complete. It stays true if the body is broken.
  bool hasHead() const { return hasHead_; }
  const ResponseHead& head() const { return head_; }
  // Returns the body so far. A caller that streams the body clears the string after each piece.
  std::string& body() { return body_; }
  const std::string& body() const { return body_; }
  // Returns true if the connection can be reused: the body is not delimited by the connection's end, the
  // server allows another request, and it has sent nothing after the response.
  bool keepsAlive() const;

  // Describes why the response is Broken, without quoting it: "responded with malformed headers".
  const std::string& problem() const { return problem_; }
  // Describes how far an incomplete response has come: "within the head of its response".
  std::string_view position() const;

 private:
  class Beast;
  void takeHead(std::string_view& input);
  void takeStatusLine(std::string_view line);
  void takeField(std::string_view line);
  void endHead();
  void takeBody(std::string_view& input);
  void fail(std::string problem);

  const Options options_;
  std::unique_ptr<Beast> beast_;
  Progress progress_ = Progress::Incomplete;
  bool began_ = false, hasHead_ = false;
  // This counts the parsed bytes of the current head, and is 0 between heads.
  std::size_t headBytes_ = 0;
  ResponseHead head_;
  std::string unparsed_, body_, problem_;
};

}  // namespace clusterkit::http
