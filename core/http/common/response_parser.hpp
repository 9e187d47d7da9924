// Bytes to one HTTP/1 response, for all clients and for checks. Interim responses (1xx) are skipped. Pure.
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

class ResponseParser {
 public:
  struct Options {
    std::size_t longestHead = 1024 * 1024;
    bool hasBody = true;  // false for the response to HEAD
  };
  enum class Progress : std::uint8_t { Incomplete, Whole, Broken };

  ResponseParser() : ResponseParser(Options{}) {}
  explicit ResponseParser(const Options& options);
  ~ResponseParser();

  Progress take(std::string_view bytes);
  Progress end();  // the server has closed the connection
  Progress progress() const { return progress_; }

  bool began() const { return began_; }
  bool hasHead() const { return hasHead_; }  // a body that is broken does not take the head back
  const ResponseHead& head() const { return head_; }
  // What has come of the body. A caller that wants it piece by piece clears it.
  std::string& body() { return body_; }
  const std::string& body() const { return body_; }
  // The body ends before the connection does, the server allows another request, and has sent nothing more.
  bool keepsAlive() const;

  // What a broken response has done wrong, in words that repeat nothing of it: "answered with malformed headers".
  const std::string& problem() const { return problem_; }
  std::string_view position() const;  // where an incomplete response stands: "within the head of its answer"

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
  std::size_t headBytes_ = 0;  // of the present head
  ResponseHead head_;
  std::string unparsed_, body_, problem_;
};

}  // namespace clusterkit::http
