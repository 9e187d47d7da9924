// The answer to an HTTP check, as far as a check needs it: status, where it redirects to, and the beginning of the body.
// Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace clusterkit {

class HttpAnswer {
 public:
  // `hasBody`: false for the answer to HEAD.
  explicit HttpAnswer(bool hasBody = true) : hasBody_(hasBody) {}

  enum class Progress : std::uint8_t {
    Incomplete,
    Whole,  // or as much of it as a check wants to see
    Broken,
  };
  Progress take(std::string_view bytes);
  Progress end();  // the server has closed the connection

  int status() const { return status_; }  // 0: not known yet
  const std::string& reason() const { return reason_; }
  const std::string& location() const { return location_; }
  const std::string& body() const { return body_; }

 private:
  Progress takeHead();
  bool takeLine(std::string_view line);
  Progress takeBody();
  Progress takeChunks();
  Progress takeSome(std::size_t size);

  const bool hasBody_;
  std::string input_;
  bool inBody_ = false, chunked_ = false;
  bool hasLength_ = false;
  std::uint64_t left_ = 0;  // of the body, or of its present chunk with the line end behind it
  int status_ = 0;
  std::string reason_, location_, body_;
};

}  // namespace clusterkit
