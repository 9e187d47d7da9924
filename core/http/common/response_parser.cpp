// Beast reads the status line, decides where the body ends, and decodes chunks. It gets only the headers that
// frame the body, because it rejects heads that small servers write and other clients accept: bare line
// feeds, blanks in a name, or both a length and chunks.
#include "http/common/response_parser.hpp"

#define BOOST_DISABLE_ASSERTS  // see http/parser/request_parser.cpp
#include <algorithm>
#include <boost/asio/buffer.hpp>
#include <boost/beast/http/basic_parser.hpp>
#include <boost/beast/http/error.hpp>
#include <boost/version.hpp>
#include <limits>
#include <optional>
#include <utility>

#include "base/text.hpp"

namespace clusterkit::http {
namespace {

constexpr std::size_t kMaxFieldName = 256;
constexpr std::size_t kBeastWindow = 32 * 1024;  // a chunk's line and the trailer must fit into it

// Builds the end of a head for Beast, with only the fields about the body and the connection.
std::string framingFields(const Headers& headers) {
  std::string connection, length;
  bool chunked = false;
  for (const Header& header : headers.all()) {
    if (equalsIgnoreCase(header.name, "Transfer-Encoding"))
      chunked = lowered(header.value).ends_with("chunked");
    if (equalsIgnoreCase(header.name, "Content-Length")) length += "Content-Length: " + header.value + "\r\n";
    if (!equalsIgnoreCase(header.name, "Connection")) continue;
    for (const std::string& word : splitTrimmed(lowered(header.value), ','))
      if (word == "close" || word == "keep-alive") connection += "Connection: " + word + "\r\n";
  }
  return connection + (chunked ? "Transfer-Encoding: chunked\r\n" : length) + "\r\n";
}

// Some servers pad the size of a chunk with blanks, which Beast refuses: "1a  " becomes "001a".
void padWithZeros(std::string& bytes, std::size_t from) {
  const std::size_t digits = bytes.find_first_not_of("\r\n", from);
  const std::size_t blanks = bytes.find_first_not_of("0123456789abcdefABCDEF", digits);
  const std::size_t end = bytes.find_first_not_of(" \t", blanks);
  if (end == std::string::npos || blanks == digits) return;
  if (bytes[end] != '\r' && bytes[end] != ';') return;  // "1 2" must not become the size "012".
  const std::string size = std::string(end - blanks, '0') + bytes.substr(digits, blanks - digits);
  // The change is in place, because the caller has a view of the bytes.
  size.copy(&bytes[digits], size.size());
}

// Returns where the first header field ends, or npos if that is not known yet. A line that begins with a
// blank continues the field (RFC 9112, section 5.2), so the first byte of the next line must have arrived.
// `end` is the end of the first line.
std::size_t endOfField(std::string_view input, std::size_t end) {
  for (; end != input.npos && end + 1 < input.size(); end = input.find('\n', end + 1))
    if (input[end + 1] != ' ' && input[end + 1] != '\t') return end;
  return input.npos;
}

std::string unfolded(std::string_view value) {
  std::string line;
  for (const std::string& part : splitTrimmed(value, '\n'))
    if (!part.empty()) line.append(line.empty() ? "" : " ").append(part);
  return line;
}

}  // namespace

class ResponseParser::Beast final : public boost::beast::http::basic_parser<false> {
 public:
  explicit Beast(ResponseParser& owner) : owner_(owner) {
    skip(!owner.options_.hasBody);
    header_limit(std::numeric_limits<std::uint32_t>::max());
    // Without an explicit limit, Boost 1.74 rejects every length as too long.
    body_limit(std::numeric_limits<std::uint64_t>::max());
  }

  bool awaitsChunkSize() const { return chunked() && chunkLeft_ == 0; }

  // Returns the number of bytes consumed, or nothing if they are malformed.
  std::optional<std::size_t> feed(std::string_view bytes) {
    Code error;
    const std::size_t used = put(boost::asio::const_buffer(bytes.data(), bytes.size()), error);
    return !error || error == boost::beast::http::error::need_more ? std::optional(used) : std::nullopt;
  }

 private:
  using Text = boost::beast::string_view;
  using Code = boost::beast::error_code;

  void on_response_impl(int status, Text reason, int, Code&) override {
    owner_.head_.status = status;
    owner_.head_.reason = trimmed({reason.data(), reason.size()});
  }
  std::size_t on_body_impl(Text bytes, Code&) override {
    owner_.body_.append(bytes.data(), bytes.size());
    return bytes.size();
  }
  std::size_t on_chunk_body_impl(std::uint64_t, Text bytes, Code& error) override {
    chunkLeft_ -= bytes.size();
    return on_body_impl(bytes, error);
  }
  void on_request_impl(boost::beast::http::verb, Text, Text, int, Code&) override {}
  void on_field_impl(boost::beast::http::field, Text, Text, Code&) override {}
#if BOOST_VERSION >= 109000
  void on_trailer_field_impl(boost::beast::http::field, Text, Text, Code&) override {}
#endif
  void on_header_impl(Code&) override {}
  void on_body_init_impl(const boost::optional<std::uint64_t>&, Code&) override {}
  void on_chunk_header_impl(std::uint64_t size, Text, Code&) override { chunkLeft_ = size; }
  void on_finish_impl(Code&) override {}

  ResponseParser& owner_;
  std::uint64_t chunkLeft_ = 0;
};

ResponseParser::ResponseParser(const Options& options) : options_(options) {}
ResponseParser::~ResponseParser() = default;

ResponseParser::Progress ResponseParser::take(std::string_view bytes) {
  began_ = began_ || !bytes.empty();
  std::string_view input = unparsed_.append(bytes);
  takeHead(input);
  if (hasHead_) takeBody(input);
  unparsed_.erase(0, unparsed_.size() - input.size());
  return progress_;
}

ResponseParser::Progress ResponseParser::end() {
  if (progress_ != Progress::Incomplete) return progress_;
  if (hasHead_ && beast_->need_eof()) return progress_ = Progress::Whole;
  // The body is complete after the last chunk, even if the final empty line is missing.
  if (hasHead_ && beast_->chunked() && take("\r\n") == Progress::Whole) return progress_;
  fail("closed the connection " + std::string(position()));
  return progress_;
}

bool ResponseParser::keepsAlive() const {
  if (!hasHead_ || progress_ == Progress::Broken || head_.status == 101) return false;
  return beast_->keep_alive() && (progress_ == Progress::Incomplete || unparsed_.empty());
}

std::string_view ResponseParser::position() const {
  if (!began_) return "without a response";
  if (hasHead_) return "within the body of its response";
  return headBytes_ == 0 && unparsed_.empty() ? "after only an interim response"
                                              : "within the head of its response";
}

void ResponseParser::takeHead(std::string_view& input) {
  while (progress_ == Progress::Incomplete && !hasHead_) {
    std::size_t end = input.find('\n');
    if (headBytes_ > 0 && !trimmed(input.substr(0, end)).empty()) end = endOfField(input, end);
    if (headBytes_ + std::min(end, input.size()) >= options_.longestHead)
      return fail("sent a head of more than " + std::to_string(options_.longestHead / 1024) + " KiB");
    if (end == std::string_view::npos) return;
    const std::string_view line = trimmed(input.substr(0, end));
    input.remove_prefix(end + 1);
    if (std::exchange(headBytes_, headBytes_ + end + 1) == 0)
      takeStatusLine(line);
    else if (!line.empty())
      takeField(line);
    else
      endHead();
  }
}

void ResponseParser::takeStatusLine(std::string_view line) {
  head_ = {};
  beast_ = std::make_unique<Beast>(*this);
  // Beast requires the blank after the status even if there is no reason phrase.
  if (!beast_->feed(std::string(line) + " \r\n") || head_.status < 100)
    fail("responded with something that is not HTTP/1");
}

void ResponseParser::takeField(std::string_view line) {
  const std::size_t colon = line.find(':');
  // Small servers write lines without a colon, and other clients accept them.
  if (colon == std::string_view::npos) return;
  if (colon > kMaxFieldName) return fail("responded with malformed headers");
  head_.headers.add(line.substr(0, colon), unfolded(line.substr(colon + 1)));
}

void ResponseParser::endHead() {
  headBytes_ = 0;
  // 101 is final, because no HTTP follows it on the connection.
  hasHead_ = head_.status >= 200 || head_.status == 101;
  if (hasHead_ && (!beast_->feed(framingFields(head_.headers)) || !beast_->is_header_done()))
    fail("responded with a malformed length");
}

void ResponseParser::takeBody(std::string_view& input) {
  if (progress_ != Progress::Incomplete) return;
  while (!beast_->is_done()) {
    if (input.empty()) return;
    if (beast_->awaitsChunkSize()) padWithZeros(unparsed_, unparsed_.size() - input.size());
    const auto used = beast_->feed(input.substr(0, kBeastWindow));
    if (!used || (*used == 0 && input.size() >= kBeastWindow)) return fail("responded with malformed chunks");
    if (*used == 0) return;
    input.remove_prefix(*used);
  }
  progress_ = Progress::Whole;
}

void ResponseParser::fail(std::string problem) {
  progress_ = Progress::Broken;
  problem_ = std::move(problem);
}

}  // namespace clusterkit::http
