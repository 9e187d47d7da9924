#include "cli/common/arguments.hpp"

#include <algorithm>
#include <map>

#include "base/text.hpp"

namespace clusterkit::cli {

struct Arguments::Declared {
  explicit Declared(const std::string& syntax) {
    const std::vector<std::string> parts = splitTrimmed(syntax, ' ');
    for (std::size_t i = 0; i < parts.size() && !parts[i].empty(); ++i) {
      const std::string& part = parts[i];
      if (part == "--") {
        rest = "-- " + parts.at(++i);
      } else if (part.starts_with("[--")) {
        const bool hasValue = !part.ends_with(']');
        flags.emplace(part.substr(1, part.find(']') - 1), hasValue);
        i += hasValue ? 1 : 0;
      } else if (part.starts_with("--")) {
        flags.emplace(required.emplace_back(part), false);
      } else {
        words.push_back(part);
        endless = endless || part.find("...") != std::string::npos;
      }
    }
  }

  std::vector<std::string> words, required;
  std::map<std::string, bool> flags;  // true: it has a value
  std::string rest;
  bool endless = false;
};

std::string helpOf(std::string_view syntax) {
  std::string help(syntax);
  const std::size_t open = help.find('{');
  return open == std::string::npos ? help : help.replace(open, help.find('}') + 1 - open, "[OPTION...]");
}

Arguments::Arguments(std::string_view name, std::string_view syntax, Words kind,
                     const std::vector<std::string>& typed) {
  std::string whole(syntax);
  std::erase_if(whole, [](char c) { return c == '{' || c == '}'; });
  usage_ = "usage: clusterkit " + std::string(name) + (whole.empty() ? "" : " ") + whole;
  const Declared declared(whole);
  auto end = declared.rest.empty() ? typed.end() : std::ranges::find(typed, "--");
  if (!declared.rest.empty() && typed.end() - end < 2) refuse("'" + declared.rest + "' is missing");
  read(declared, kind, {typed.begin(), end});
  while (end != typed.end() && ++end != typed.end()) given_.push_back({"--", *end});

  const std::size_t count = words_.size(), most = declared.words.size();
  if (count < most && !declared.words[count].starts_with('['))
    refuse(kind == Words::Names ? declared.words[count] + " is missing" : "");
  if (count > most && !declared.endless)
    refuse(kind == Words::Names ? "'" + words_[most] + "' is one name too many" : "");
  for (const std::string& flag : declared.required)
    if (!value(flag)) refuse();
}

void Arguments::read(const Declared& declared, Words kind, const std::vector<std::string>& typed) {
  std::size_t lastFlags = typed.size();  // where the pairs of flag and value at the end begin
  while (lastFlags > 2 && declared.flags.contains(typed[lastFlags - 2])) lastFlags -= 2;
  for (std::size_t at = 0; at < typed.size(); ++at) {
    const std::string& word = typed[at];
    const bool isWord = (kind == Words::First && at == 0) || (kind == Words::OneKey && typed.size() == 1) ||
                        (kind == Words::Keys && at < lastFlags);
    if (const auto flag = declared.flags.find(word); !isWord && flag != declared.flags.end()) {
      if (flag->second && ++at == typed.size()) refuse(word + " has no value");
      given_.push_back({word, flag->second ? typed[at] : ""});
    } else if ((kind == Words::NoFlags || kind == Words::Names) && word.starts_with("--")) {
      refuse("'" + word + "' is no option");
    } else if (kind != Words::Names || !word.empty() || !words_.empty()) {
      given_.push_back({"", words_.emplace_back(word)});
    }
  }
}

std::optional<std::string> Arguments::value(const std::string& flag) const {
  const std::vector<std::string> all = values(flag);
  if (all.size() > 1) refuse(flag + " is there twice");
  return all.empty() ? std::nullopt : std::optional(all.front());
}

std::vector<std::string> Arguments::values(std::string_view flag) const {
  std::vector<std::string> all;
  for (const Given& one : given_)
    if (one.flag == flag) all.push_back(one.value);
  return all;
}

void Arguments::refuse(const std::string& problem) const {
  throw UsageError(problem + (problem.empty() ? "" : "; ") + usage_);
}

}  // namespace clusterkit::cli
