#include "config/variables.hpp"

#include <unistd.h>

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "base/blanks.hpp"
#include "base/text.hpp"
#include "options/options.hpp"
#include "options/secrecy.hpp"

namespace clusterkit {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kOwnVariable = "${env:", kPocoVariable = "${system.env.",
                           kNodeName = "${system.nodeName}", kAddress = "${system.address.", kDefault = ":-";
constexpr int kMaxNesting = 8;

// Each syntax adds to the one before: ${env:NAME} in files, ${system.env.NAME}, and all of variables.hpp.
enum class Syntax : std::uint8_t { OwnVariables, PocoVariables, All };

// Returns the position of the brace that closes the variable at the start of `text`, or npos.
std::size_t closingBrace(std::string_view text) {
  int open = 0;
  for (std::size_t at = 0; at < text.size() && open <= kMaxNesting; ++at) {
    if (text.substr(at).starts_with("${")) ++open;
    if (text[at] == '}' && --open == 0) return at;
  }
  return std::string_view::npos;
}

// Only IPv6 gets brackets, and only before a port, in a URL or in an endpoint.
void appendAddress(std::string& out, const std::string& address, std::string_view& following,
                   bool isEndpoint) {
  const bool isIpv6 = address.find(':') != std::string::npos;
  const bool inBrackets = out.ends_with('[') && following.starts_with(']');
  if (inBrackets && !isIpv6 && (isEndpoint || following.starts_with("]:") || out.ends_with("//["))) {
    out.pop_back();
    following.remove_prefix(1);
  }
  const bool needsBrackets =
      isIpv6 && !inBrackets &&
      (isEndpoint || following.starts_with(':') || out.ends_with("//") || out.ends_with('@'));
  out += needsBrackets ? "[" + address + "]" : address;
}

// Expansion replaces the variables in one value.
struct Expansion {
  const Environment& environment;
  const Machine& machine;
  AddressChoice& addresses;
  std::string where;  // Errors start with this text.
  bool inFile = true;
  bool requiresPoco = false;  // An unset variable in Poco's form is an error too.
  bool isEndpoint = false;    // The value is a host with an optional port.
  Syntax syntax = Syntax::All;
  bool lenient = false;  // A variable that has no value stays, and is never an error.
  // If this is set, it receives the error of an address, and the variable stays.
  std::exception_ptr* addressFailure = nullptr;

  std::string of(std::string_view text) const {
    std::string out;
    std::string_view nothing;
    append(out, text, nothing);
    return out;
  }

 private:
  // `after` is the text that follows `text` in the value.
  void append(std::string& out, std::string_view text, std::string_view& after) const {
    for (std::size_t start = text.find("${"); start != text.npos; start = text.find("${")) {
      const bool escaped = start > 0 && text[start - 1] == '$';
      out += text.substr(0, start);
      text.remove_prefix(start);
      const std::string_view prefix = prefixOf(text);
      if (!prefix.empty() && escaped) out.pop_back();
      if (!prefix.empty() && !escaped && replace(out, prefix, text, after)) continue;
      out += "${";
      text.remove_prefix(2);
    }
    out += text;
  }

  std::string_view prefixOf(std::string_view text) const {
    if (inFile && text.starts_with(kOwnVariable)) return kOwnVariable;
    if (syntax >= Syntax::PocoVariables && text.starts_with(kPocoVariable)) return kPocoVariable;
    if (syntax == Syntax::All && text.starts_with(kNodeName)) return kNodeName;
    return syntax == Syntax::All && text.starts_with(kAddress) ? kAddress : std::string_view();
  }

  // Appends the value of the variable at the start of `text`, and removes the variable from `text`. Returns
  // false, and changes nothing, if the variable stays.
  bool replace(std::string& out, std::string_view prefix, std::string_view& text,
               std::string_view& after) const {
    const bool required = !lenient && (prefix != kPocoVariable || requiresPoco);
    const std::size_t end = closingBrace(text);
    if (end == text.npos) {
      if (!required) return false;
      throw ConfigError(where + ": " + std::string(prefix) + " without its closing }");
    }
    std::string_view rest = text.substr(end + 1);
    std::string_view& following = rest.empty() ? after : rest;
    if (prefix == kNodeName) {
      out += machine.hostName();
    } else if (const std::string_view inside = text.substr(0, end).substr(prefix.size());
               prefix == kAddress) {
      const std::optional<std::string> address = addressOf(of(inside));
      if (!address) return false;
      appendAddress(out, *address, following, isEndpoint);
    } else if (!appendEnvironment(out, inside, following)) {
      if (!required) return false;
      // The text after the name may be a mistyped default, and so a secret.
      const std::string_view name = leadingName(inside);
      throw ConfigError(
          where + ": environment variable " + inQuotes(name) +
          (name == inside ? " is not set" : " is followed by other text; allowed: NAME or NAME:-DEFAULT"));
    }
    text = rest;
    return true;
  }

  bool appendEnvironment(std::string& out, std::string_view inside, std::string_view& following) const {
    const std::size_t mark = syntax == Syntax::All ? inside.find(kDefault) : inside.npos;
    const auto found = environment.find(std::string(inside.substr(0, mark)));
    const bool isSet = found != environment.end();
    if (mark != inside.npos && (!isSet || found->second.empty()))
      append(out, inside.substr(mark + kDefault.size()), following);
    else if (isSet)
      out += found->second;
    return isSet || mark != inside.npos;
  }

  std::optional<std::string> addressOf(const std::string& selector) const try {
    return addresses.select(withoutOuterBlanks(selector), where);
  } catch (const ConfigError&) {
    if (!lenient && addressFailure == nullptr) throw;
    if (!lenient && !*addressFailure) *addressFailure = std::current_exception();
    return std::nullopt;
  }
};

// Earlier versions took some variables literally, so a data directory may exist under such a name. Returns
// the syntax with which `bare` names it.
Syntax syntaxOf(const std::string& bare, Expansion expansion, const fs::path& directory) {
  if (bare.find("${system.") == std::string::npos) return Syntax::All;
  expansion.lenient = true;
  for (const Syntax earlier : {Syntax::OwnVariables, Syntax::PocoVariables}) {
    expansion.syntax = earlier;
    const std::string literal = expansion.of(bare);
    std::string unquoted = literal;
    std::erase_if(unquoted, [](char c) { return c == '"' || c == '\''; });
    const auto exists = [&directory](const std::string& path) {
      std::error_code absent;
      return fs::is_directory(directory / path, absent) ||
             fs::is_directory((directory / path).lexically_normal(), absent);
    };
    if (literal.find("${system.") != std::string::npos && (exists(literal) || exists(unquoted)))
      return earlier;
  }
  return Syntax::All;
}

void expand(const std::string& key, ConfigValue& value, Expansion expansion, const fs::path& directory) {
  if (value.text.find("${") == std::string::npos) return;
  expansion.requiresPoco = key == "data_dir";  // The node would start empty in a directory of that name.
  expansion.isEndpoint = key == "advertise";
  const std::string bare = value.text.substr(0, value.text.size() - value.comment.size());
  expansion.syntax = syntaxOf(bare, expansion, directory);
  value.text = expansion.of(bare);
  expansion.lenient = true;
  value.comment = expansion.of(value.comment);
  value.text += value.comment;
}

std::string placeOf(const ConfigSection& section, const std::string& key, const ConfigValue& value) {
  return value.origin + ": " + sectionTitle(section) + " " + key;
}

}  // namespace

Environment processEnvironment() {
  Environment out;
  for (char** at = environ; at != nullptr && *at != nullptr; ++at) {
    const std::string_view entry(*at);
    const std::size_t equals = entry.find('=');
    if (equals != std::string_view::npos) out.emplace(entry.substr(0, equals), entry.substr(equals + 1));
  }
  return out;
}

void Variables::expandFromFile(ConfigSection& section) {
  for (auto& [key, value] : section.values) {
    std::exception_ptr failure;
    Expansion expansion{environment_, machine_, addresses_, placeOf(section, key, value)};
    expansion.addressFailure = &failure;
    expand(key, value, expansion, value.directory);
    if (failure) failures_[{value.origin, key, value.text}] = failure;
  }
}

void Variables::finish(ConfigSection& section, const fs::path& base) const {
  for (auto& [key, value] : section.values) {
    if (const auto failure = failures_.find({value.origin, key, value.text}); failure != failures_.end())
      std::rethrow_exception(failure->second);
    if (value.directory.empty())
      expand(key, value, {environment_, machine_, addresses_, placeOf(section, key, value), /*inFile=*/false},
             base);
  }
}

}  // namespace clusterkit
