#include "base/json_text.hpp"

#include <algorithm>
#include <charconv>

#include "base/utf8.hpp"

namespace clusterkit {
namespace {

// ASCII that stands for itself in a JSON string.
bool isPlain(char c) { return c >= ' ' && c < 0x7f && c != '"' && c != '\\'; }

void appendEscape(std::string& out, unsigned char c) {
  static constexpr char kHex[] = "0123456789abcdef";
  switch (c) {
    case '"': out += "\\\""; return;
    case '\\': out += "\\\\"; return;
    case '\n': out += "\\n"; return;
    case '\r': out += "\\r"; return;
    case '\t': out += "\\t"; return;
    default:
      out += "\\u00";
      out += kHex[c >> 4];
      out += kHex[c & 15];
  }
}

template <class T>
void appendNumber(std::string& out, T value) {
  char digits[24];
  const auto end = std::to_chars(digits, digits + sizeof digits, value).ptr;
  out.append(digits, end);
}

}  // namespace

void appendJsonString(std::string& out, std::string_view text, Escapes escapes) {
  const bool forTerminals = escapes == Escapes::ForTerminals;
  out += '"';
  for (;;) {
    const auto special = std::find_if_not(text.begin(), text.end(), isPlain);
    out.append(text.begin(), special);
    text.remove_prefix(static_cast<std::size_t>(special - text.begin()));
    if (text.empty()) break;
    const std::size_t length = utf8SequenceLength(text);
    if (length == 0)
      out += forTerminals ? "\\ufffd" : "\xef\xbf\xbd";
    else if (length == 1 ||
             (forTerminals && text < "\xc2\xa0"))  // the last byte of a C1 control is its number
      appendEscape(out, static_cast<unsigned char>(text[length - 1]));
    else
      out.append(text.substr(0, length));
    text.remove_prefix(std::max<std::size_t>(length, 1));
  }
  out += '"';
}

void JsonText::separate() {
  if (needComma_) text_ += ',';
  needComma_ = true;
}

JsonText& JsonText::beginObject() {
  separate();
  text_ += '{';
  needComma_ = false;
  return *this;
}

JsonText& JsonText::endObject() {
  text_ += '}';
  needComma_ = true;
  return *this;
}

JsonText& JsonText::beginArray() {
  separate();
  text_ += '[';
  needComma_ = false;
  return *this;
}

JsonText& JsonText::endArray() {
  text_ += ']';
  needComma_ = true;
  return *this;
}

JsonText& JsonText::key(std::string_view name) {
  string(name);
  text_ += ':';
  needComma_ = false;
  return *this;
}

JsonText& JsonText::string(std::string_view text) {
  separate();
  appendJsonString(text_, text);
  return *this;
}

JsonText& JsonText::number(std::uint64_t value) {
  separate();
  appendNumber(text_, value);
  return *this;
}

JsonText& JsonText::integer(std::int64_t value) {
  separate();
  appendNumber(text_, value);
  return *this;
}

JsonText& JsonText::boolean(bool value) { return raw(value ? "true" : "false"); }

JsonText& JsonText::null() { return raw("null"); }

JsonText& JsonText::raw(std::string_view json) {
  separate();
  text_ += json;
  return *this;
}

}  // namespace clusterkit
