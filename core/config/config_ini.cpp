// Poco's reader of INI files takes lines that are no INI, ignores case and lets the last duplicate win, all
// without line numbers; so the format is read here.
#include "base/blanks.hpp"
#include "base/text.hpp"
#include "config/config_file.hpp"
#include "config/section_builder.hpp"
#include "options/lookalikes.hpp"
#include "options/secrecy.hpp"

namespace clusterkit {
namespace {

// What looks like a comment at the end of a value, with the blanks before it: from a ; or # that follows a
// blank and stands outside of quotes. A quote opens at the start of a value or of a list's item.
std::string_view commentBehind(std::string_view value) {
  bool mayOpen = true, followsSpace = true;
  for (std::string_view rest = value; !rest.empty();) {
    const std::string_view before = value.substr(0, value.size() - rest.size());
    const char32_t c = takeCharacter(rest);
    if (isInvisible(c)) continue;
    if ((c == ';' || c == '#') && followsSpace) return value.substr(withoutTrailingBlanks(before).size());
    if (mayOpen && (c == '"' || c == '\'')) {
      const std::size_t end = rest.find(static_cast<char>(c));
      if (end != std::string_view::npos) rest.remove_prefix(end + 1);
    }
    followsSpace = c == ' ' || c == '\t' || isUnicodeSpace(c);
    mayOpen = c == ',' || (mayOpen && followsSpace);
  }
  return {};
}

void readSection(std::string_view line, std::size_t number, SectionBuilder& out) {
  const auto refuse = [&](const std::string& what) {
    out.fail(number, "this section header " + what +
                         "; allowed: [section] or [section.NAME] on a line of its own" +
                         lookalikeHint(withPlainSpaces(line)));
  };
  const std::size_t end = line.find(']');
  if (end == std::string_view::npos) refuse("has no closing ]");
  const std::string_view behind = line.substr(end + 1);
  if (behind.size() != commentBehind(behind).size()) refuse("has text after the ]");
  const std::string_view name = line.substr(1, end - 1);
  const std::size_t dot = name.find('.');
  const std::string kind = withPlainSpaces(withoutOuterBlanks(name.substr(0, dot)));
  const std::string instance =
      dot == name.npos ? "" : withPlainSpaces(withoutOuterBlanks(name.substr(dot + 1)));
  if (dot != std::string_view::npos && instance.empty()) refuse("has no name after the dot");
  out.open(kind, instance, number);
}

void readLine(std::string_view raw, std::size_t number, SectionBuilder& out) {
  const std::string_view line = withoutLeadingBlanks(trimmed(raw));
  if (line.empty() || line.front() == ';' || line.front() == '#') return;
  if (line.front() == '[') return readSection(withoutTrailingBlanks(line), number, out);
  const std::size_t equals = line.find('=');
  if (equals == std::string_view::npos)
    // Without the text: it may be half of a secret.
    out.fail(number, "this line is not valid INI; allowed: [section], key = value, a comment after ; or #" +
                         lookalikeHint(withPlainSpaces(line)));
  // Whether other blanks are part of the value depends on the key.
  const std::string_view value = trimmed(line.substr(equals + 1));
  out.add(withPlainSpaces(withoutOuterBlanks(line.substr(0, equals))), std::string(value), number,
          !evidentKey(line).empty())
      .comment = commentBehind(value);
}

}  // namespace

std::vector<ConfigSection> parseIni(std::string_view text, const std::string& file) {
  SectionBuilder out(file);
  std::size_t number = 0;
  while (!text.empty()) {
    const std::size_t end = text.find('\n');
    readLine(text.substr(0, end), ++number, out);
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
  }
  return out.finish();
}

}  // namespace clusterkit
