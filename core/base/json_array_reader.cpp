#include "base/json_array_reader.hpp"

#include <Poco/Exception.h>
#include <Poco/JSON/Handler.h>
#include <Poco/JSON/Parser.h>

#include <exception>
#include <istream>
#include <string_view>
#include <utility>

#include "base/json_body.hpp"
#include "base/json_errors.hpp"
#include "base/text_decoder.hpp"
#include "base/utf8.hpp"

namespace clusterkit {
namespace {

// Poco's parser calls the buffer from C, where no exception may pass. So a failure ends the text, and is kept
// for rethrowFailure().
class JsonSource final : public std::streambuf {
 public:
  explicit JsonSource(std::istream& in) : decoder_(in) {}

  void rethrowFailure() const {
    if (failure_) std::rethrow_exception(failure_);
  }

 protected:
  int_type underflow() override {
    if (failure_) return traits_type::eof();
    try {
      std::string next = decoder_.next();
      if (!isUtf8(next)) throw JsonError(kJsonIsNotUtf8);
      text_ = std::move(next);
    } catch (const std::exception&) {
      failure_ = std::current_exception();
      return traits_type::eof();
    }
    setg(text_.data(), text_.data(), text_.data() + text_.size());
    return text_.empty() ? traits_type::eof() : traits_type::to_int_type(text_.front());
  }

 private:
  TextDecoder decoder_;
  std::string text_;
  std::exception_ptr failure_;
};

class ElementHandler final : public Poco::JSON::Handler {
 public:
  using Take = std::function<void(const FlatJsonObject&)>;
  ElementHandler(const Take& take, bool& hasOnlyObjects) : take_(take), hasOnlyObjects_(hasOnlyObjects) {}

  void reset() override {}
  void startObject() override {
    if (depth_ == kInArray)
      element_.clear();
    else
      add(OtherJsonValue());
    ++depth_;
  }
  void endObject() override {
    if (--depth_ == kInArray && hasOnlyObjects_) take_(element_);
  }
  void startArray() override { add(OtherJsonValue()), ++depth_; }
  void endArray() override { --depth_; }
  void key(const std::string& name) override { name_ = name; }
  void null() override { add(nullptr); }
  void value(int number) override { value(Poco::Int64{number}); }
  void value(unsigned number) override { value(Poco::UInt64{number}); }
  void value(Poco::Int64 number) override {
    number < 0 ? add(std::int64_t{number}) : add(static_cast<std::uint64_t>(number));
  }
  void value(Poco::UInt64 number) override { add(std::uint64_t{number}); }
  void value(double) override { add(OtherJsonValue()); }
  void value(bool) override { add(OtherJsonValue()); }
  void value(const std::string& text) override { add(text); }

 private:
  static constexpr std::size_t kInArray = 1, kInElement = 2;

  void add(FlatJsonValue field) {
    if (depth_ == kInArray) hasOnlyObjects_ = false;
    if (depth_ == kInElement) element_.insert_or_assign(name_, std::move(field));
  }

  const Take& take_;
  bool& hasOnlyObjects_;
  std::size_t depth_ = 0;
  std::string name_;
  FlatJsonObject element_;
};

}  // namespace

void readJsonArray(std::istream& in, const std::function<void(const FlatJsonObject&)>& take) {
  JsonSource source(in);
  while (std::string_view(" \t\r\n").contains(static_cast<char>(source.sgetc()))) source.sbumpc();
  const bool isArray = source.sgetc() == '[';
  source.rethrowFailure();
  if (!isArray) throw JsonError(kJsonIsNoArray);
  bool hasOnlyObjects = true;
  Poco::JSON::Parser parser(new ElementHandler(take, hasOnlyObjects));
  parser.setDepth(kMaxJsonDepth);
  std::istream text(&source);
  try {
    parser.parse(text);
  } catch (const Poco::Exception& error) {
    source.rethrowFailure();
    throw invalidJson(error.message());
  }
  source.rethrowFailure();
  if (!hasOnlyObjects) throw JsonError(kArrayHasOtherValues);
}

}  // namespace clusterkit
