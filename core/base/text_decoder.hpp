// Converts a stream to UTF-8 piece by piece, as decodeText() (text_encoding.hpp) converts a whole text.
#pragma once

#include <iosfwd>
#include <string>

namespace clusterkit {

class TextDecoder {
 public:
  explicit TextDecoder(std::istream& in) : in_(in) {}  // The stream must outlive the decoder.

  // Returns the next piece, which splits no character, or an empty string at the end. It blocks until it has
  // read a whole piece. Throws EncodingError, whose line counts from the start of the piece, and passes on
  // the exceptions of the stream's buffer.
  std::string next();

 private:
  std::istream& in_;
  bool hasBegun_ = false, hasEnded_ = false;
  std::string utf16Mark_;  // It is empty for UTF-8.
  std::string rest_;       // These bytes have been read, and begin the next piece.
};

}  // namespace clusterkit
