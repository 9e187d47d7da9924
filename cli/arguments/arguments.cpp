#include "cli/arguments/arguments.hpp"

#include <algorithm>
#include <cctype>
#include <map>

#include "base/text.hpp"
#include "cli/arguments/foreign_flags.hpp"

namespace clusterkit::cli {
namespace {

std::string withoutBraces(std::string_view syntax) {
  std::string whole(syntax);
  std::erase_if(whole, [](char c) { return c == '{' || c == '}'; });
  return whole;
}

// Other words that begin with dashes are data, such as "-5", "---" and "-----BEGIN CERTIFICATE-----".
bool looksLikeFlag(const std::string& word) {
  return word.starts_with("--") && std::isalpha(static_cast<unsigned char>(word[2])) != 0 && !isHelp(word);
}

}  // namespace

bool isHelp(std::string_view word) { return word == "--help" || word == "-h" || word == "-help"; }

struct Arguments::Declared {
  enum class Value : std::uint8_t { None, Needed, Time };

  explicit Declared(std::string_view syntax) {
    const std::vector<std::string> parts = splitTrimmed(withoutBraces(syntax), ' ');
    for (std::size_t i = 0; i < parts.size() && !parts[i].empty(); ++i) {
      const std::string& part = parts[i];
      if (part == "--") {
        rest = "-- " + parts.at(++i);
      } else if (part.starts_with("[--")) {
        const std::string name = part.substr(1, part.find(']') - 1);
        const std::string value = part.ends_with(']') ? "" : parts.at(++i);
        flags.emplace(name, value.empty() ? Value::None : value == "[TIME]]" ? Value::Time : Value::Needed);
        usages.push_back(value.empty() ? name : name + " " + value.substr(0, value.rfind(']')));
      } else if (part.starts_with("--")) {
        flags.emplace(required.emplace_back(part), Value::None);
        usages.push_back(part);
      } else if (const std::size_t bar = part.find("|--"); bar != std::string::npos) {
        words.push_back(part.substr(0, bar));
        flags.emplace(usages.emplace_back(part.substr(bar + 1)), Value::None);
        inPlaceOfLastWord = usages.back();
      } else {
        words.push_back(part);
        endless = endless || part.find("...") != std::string::npos;
      }
    }
  }

  bool needsValue(const std::string& word) const {
    const auto flag = flags.find(word);
    return flag != flags.end() && flag->second == Value::Needed;
  }

  std::vector<std::string> words, required, usages;
  std::map<std::string, Value> flags;
  std::string rest;
  std::optional<std::string> inPlaceOfLastWord;
  bool endless = false;
};

std::string helpOf(std::string_view syntax) {
  std::string help(syntax);
  const std::size_t open = help.find('{');
  return open == std::string::npos ? help : help.replace(open, help.find('}') + 1 - open, "[OPTION...]");
}

std::vector<std::string> Arguments::flagsOf(std::string_view syntax) { return Declared(syntax).usages; }

std::optional<HelpRequest> Arguments::findHelp(std::string_view syntax,
                                               const std::vector<std::string>& typed) {
  const Declared declared(syntax);
  for (std::size_t at = 0; at < typed.size() && typed[at] != "--"; ++at) {
    if (isHelp(typed[at])) return HelpRequest{typed[at]};
    // The value of a flag may be "--".
    if (declared.needsValue(typed[at]) && ++at < typed.size() && isHelp(typed[at]))
      return HelpRequest{typed[at], typed[at - 1]};
  }
  return std::nullopt;
}

Arguments::Arguments(std::string_view name, std::string_view syntax, Words kind,
                     const std::vector<std::string>& typed)
    : kind_(kind) {
  if (!name.empty())
    usage_ = "usage: clusterkit " + std::string(name) + (syntax.empty() ? "" : " ") + withoutBraces(syntax);
  const Declared declared(syntax);
  auto end = declared.rest.empty() ? typed.end() : std::ranges::find(typed, "--");
  if (!declared.rest.empty() && typed.end() - end < 2) refuse("'" + declared.rest + "' is missing");
  read(declared, {typed.begin(), end});
  while (end != typed.end() && ++end != typed.end()) given_.push_back({"--", *end});

  const bool replaced = declared.inPlaceOfLastWord && has(*declared.inPlaceOfLastWord);
  const std::size_t count = words_.size(), most = declared.words.size() - (replaced ? 1 : 0);
  if (count < most && !declared.words[count].starts_with('['))
    refuse(kind == Words::Names ? declared.words[count] + " is missing" : "");
  if (count > most && !declared.endless) {
    for (const std::string& word : words_) refuseIfMisspelled(declared, word);
    refuse(kind == Words::Names ? "'" + words_[most] + "' is one argument too many" : "");
  }
  for (const std::string& flag : declared.required)
    if (!value(flag)) refuse();
}

void Arguments::read(const Declared& declared, const std::vector<std::string>& typed) {
  std::string withOneDash, inPlaceOfValue;  // These flags could also be meant as words.
  std::size_t at = 0;
  for (; at < typed.size() && typed[at] != "--"; ++at) {
    const std::string& word = typed[at];
    const std::size_t equals = word.find('=');
    // consul writes flags with one dash.
    const std::string written = word.substr(0, equals), doubled = "-" + written;
    const auto flag = declared.flags.find(declared.flags.contains(doubled) ? doubled : written);
    if (flag == declared.flags.end()) {
      if (looksLikeFlag(word)) {
        refuseIfMisspelled(declared, word);
        refuse("'" + word + "' is not an option");
      }
      takeWord(word);
      continue;
    }
    if (flag->first == doubled) withOneDash = word;
    if (at < 2 && !declared.needsValue(word) && !declared.needsValue("-" + word)) inPlaceOfValue = word;
    if (equals == std::string::npos) {
      at += takeFlag(declared, flag->first, typed, at + 1);
    } else {
      if (flag->second == Declared::Value::None) refuse(flag->first + " takes no value");
      given_.push_back({flag->first, word.substr(equals + 1)});
    }
  }
  if (at == 1 && typed.size() == 2) inPlaceOfValue = "--";
  while (++at < typed.size()) takeWord(typed[at]);
  if (!inPlaceOfValue.empty()) refuseInPlaceOfValue(inPlaceOfValue);
  if (!withOneDash.empty() && (words_.size() < declared.words.size() || declared.endless))
    refuse("'" + withOneDash +
           "' could be a flag or an argument: write the flag with two dashes, or put -- before the argument");
}

void Arguments::refuseInPlaceOfValue(const std::string& flag) const {
  if (kind_ == Words::KeyValue && words_.size() == 1)
    refuse("'" + flag +
           "' could be a flag or the value: write the flag as in '--ttl 5s', or put -- before the key");
}

void Arguments::refuseIfMisspelled(const Declared& declared, const std::string& word) const {
  std::vector<std::string> names{"--json", "--address", "--help"};
  for (const auto& flag : declared.flags) names.push_back(flag.first);
  const std::string meant = flagMeantBy(word, names);
  if (meant.empty() || meant == word) return;
  throw MisspelledFlag("'" + word + "' is not an option: did you mean " + meant + "?" +
                       (usage_.empty() ? "" : " " + usage_));
}

std::size_t Arguments::takeFlag(const Declared& declared, const std::string& flag,
                                const std::vector<std::string>& typed, std::size_t next) {
  const Declared::Value value = declared.flags.at(flag);
  if (value == Declared::Value::Needed && next == typed.size()) refuse(flag + " has no value");
  const bool numberFollows =
      next < typed.size() && std::isdigit(static_cast<unsigned char>(typed[next][0])) != 0;
  const bool takes = value == Declared::Value::Needed || (value == Declared::Value::Time && numberFollows);
  given_.push_back({flag, takes ? typed[next] : ""});
  return takes ? 1 : 0;
}

void Arguments::takeWord(const std::string& word) {
  if (kind_ != Words::Names || !word.empty() || !words_.empty())
    given_.push_back({"", words_.emplace_back(word)});
}

std::optional<std::string> Arguments::value(const std::string& flag) const {
  const std::vector<std::string> all = values(flag);
  if (all.size() > 1) refuse(flag + " is given twice");
  return all.empty() ? std::nullopt : std::optional(all.front());
}

std::vector<std::string> Arguments::values(std::string_view flag) const {
  std::vector<std::string> all;
  for (const Given& one : given_)
    if (one.flag == flag) all.push_back(one.value);
  return all;
}

void Arguments::refuse(const std::string& problem) const {
  if (usage_.empty()) throw UsageError(problem);
  throw UsageError(problem + (problem.empty() ? "" : problem.ends_with('?') ? " " : "; ") + usage_);
}

std::string didYouMean(const std::string& word, const std::vector<std::string>& allowed) {
  const std::string nearest = nearestName(word, allowed);
  return nearest.empty() ? nearest : "; did you mean " + nearest + "?";
}

}  // namespace clusterkit::cli
