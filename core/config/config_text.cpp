#include "config/config_text.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <system_error>

#include "base/text.hpp"
#include "base/text_encoding.hpp"
#include "base/utf8.hpp"
#include "options/secrecy.hpp"
#include "options/section.hpp"
#include "os/owned_descriptor.hpp"

namespace clusterkit {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kLargestFile = 1024 * 1024;

[[noreturn]] void fail(const std::string& file, const std::string& what) {
  throw ConfigError(file + ": " + what);
}

std::string errnoText() { return std::generic_category().message(errno); }

// Reads at most one byte beyond the limit, so that a file that keeps growing does no harm.
std::string readOpen(int fd, const std::string& file) {
  std::string text(kLargestFile + 1, '\0');
  std::size_t size = 0;
  while (size < text.size()) {
    const ssize_t n = ::read(fd, text.data() + size, text.size() - size);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) fail(file, "cannot be read: " + errnoText());
    if (n == 0) break;
    size += static_cast<std::size_t>(n);
  }
  if (size > kLargestFile) fail(file, "is too large; allowed: at most 1MiB");
  text.resize(size);
  return text;
}

bool isControl(char c) {
  const auto u = static_cast<unsigned char>(c);
  return (u < 0x20 && c != '\t' && c != '\r' && c != '\n') || u == 0x7F;
}

// Names the place of the first character that is invalid in UTF-8 or, if there is none, a control character.
std::string placeOfBadCharacter(std::string_view line) {
  const std::string_view key = evidentKey(line);
  const bool isValid = isUtf8(line);
  std::size_t column = 1;
  for (; isValid ? !isControl(line.front()) : utf8SequenceLength(line) > 0; ++column)
    line.remove_prefix(utf8SequenceLength(line));
  return "at column " + std::to_string(column) + (key.empty() ? "" : ", in the value of " + inQuotes(key));
}

// Refuses bytes that no text editor would show, and names the line they are in.
void checkText(std::string_view text, const std::string& file) {
  if (trimmed(text).empty()) fail(file, "is empty; [node] and [http] are needed");
  std::size_t number = 0;
  for (std::size_t at = 0; at < text.size(); ++number) {
    const std::string_view line = text.substr(at, text.find('\n', at) - at);
    const std::string where = file + ":" + std::to_string(number + 1);
    if (line.find('\0') != std::string_view::npos)
      fail(where, "holds a zero byte; allowed: text in UTF-8, or in UTF-16 with a byte-order mark");
    if (!isUtf8(line)) fail(where, "is not UTF-8 " + placeOfBadCharacter(line) + "; save the file as UTF-8");
    if (std::any_of(line.begin(), line.end(), isControl))
      fail(where, "holds a control character " + placeOfBadCharacter(line) +
                      "; allowed: printable characters and tabs");
    at += line.size() + 1;
  }
}

// Returns the encoding in `<?xml … encoding="…"?>`, or an empty string. The declaration is ASCII in every
// encoding that can be read byte by byte.
std::string declaredEncoding(std::string_view bytes) {
  if (!bytes.starts_with("<?xml")) return {};
  const std::string_view declaration = bytes.substr(0, bytes.find("?>"));
  const std::size_t name = declaration.find("encoding");
  const std::size_t open = declaration.find_first_of("\"'", name);
  if (name == std::string_view::npos || open == std::string_view::npos) return {};
  // Without its closing quote, the name would include the lines that follow, and an error would cite them.
  const std::size_t close = declaration.find_first_of("\"'<>\r\n", open + 1);
  return std::string(declaration.substr(open + 1, close - open - 1));
}

// Returns the name of the encoding in lower case. Poco's XML parser knows neither Shift_JIS nor KOI8-R.
std::string encodingOfXml(std::string_view bytes) {
  // XML may be UTF-16 without a mark; its first character is a <.
  if (bytes.starts_with(std::string_view("<\0", 2))) return "utf-16le";
  if (bytes.starts_with(std::string_view("\0<", 2))) return "utf-16be";
  const std::string declared = lowered(declaredEncoding(bytes));
  // Some programs declare the encoding of their own strings, and save in UTF-8.
  return declared.empty() || declared.starts_with("utf-16") ? "utf-8" : declared;
}

}  // namespace

std::string readConfigBytes(const fs::path& path, const std::string& file) {
  const OwnedDescriptor opened(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  if (opened.get() < 0) fail(file, "cannot be opened: " + errnoText());
  struct stat st {};
  if (::fstat(opened.get(), &st) != 0) fail(file, "cannot be examined: " + errnoText());
  if (S_ISDIR(st.st_mode)) fail(file, "is a directory, not a configuration file");
  if (!S_ISREG(st.st_mode)) fail(file, "is not a regular file");
  return readOpen(opened.get(), file);
}

std::string configText(const std::string& bytes, ConfigFormat format, const std::string& file) {
  std::string text;
  try {
    text = decodeText(bytes, format == ConfigFormat::Xml ? encodingOfXml(bytes) : "utf-8");
  } catch (const EncodingError& error) {
    fail(file + ":" + std::to_string(error.line), error.what());
  }
  // Some spreadsheets and old systems end lines with only a carriage return.
  if (text.find('\n') == std::string::npos) std::replace(text.begin(), text.end(), '\r', '\n');
  checkText(text, file);
  return text;
}

}  // namespace clusterkit
