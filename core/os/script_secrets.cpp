#include "os/script_secrets.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <initializer_list>
#include <set>
#include <string_view>
#include <utility>

#include "os/secret_mask.hpp"

namespace clusterkit {
namespace {

constexpr const char* kShellBlanks = " \t\r\n";

bool isOneOf(std::string_view text, std::initializer_list<std::string_view> texts) {
  return std::ranges::contains(texts, text);
}

// Returns true for "localhost" or an IPv4 address, with or without a port.
bool isPlainHost(const std::string& text) {
  const std::size_t colon = std::min(text.find(':'), text.size());
  const std::string host = text.substr(0, colon);
  in_addr ignored{};
  return text.find_first_not_of("0123456789", colon + 1) == std::string::npos &&
         (host == "localhost" || ::inet_pton(AF_INET, host.c_str(), &ignored) == 1);
}

bool isCommonText(const std::string& text) {
  return isOneOf(text, {"true", "false", "http", "http:", "https", "https:"}) || isPlainHost(text);
}

bool isPublicVariable(std::string_view name) {
  return name.starts_with("LC_") || isOneOf(name, {"PATH", "HOME", "LANG", "TZ", "PORT", "USER", "PGUSER"});
}

// curl takes "--user name:password".
bool isPublicOptionValue(std::string_view option, std::string_view value) {
  return isOneOf(option, {"--host", "--port", "--user", "--username"}) &&
         value.find_first_of(":@") == std::string_view::npos;
}

bool isLongOption(std::string_view text) {
  return text.starts_with("--") && text.find_first_not_of("abcdefghijklmnopqrstuvwxyz-") == text.npos;
}

// A secret in Base64 and the path of a URL can start with a slash too.
bool isLocalPath(const std::string& text) {
  return text.size() > 1 && text[0] == '/' && text[1] != '/' &&
         ::access(text.substr(0, text.find('/', 1)).c_str(), F_OK) == 0;
}

// Returns true for the name of a command or a word of a sentence.
bool isPlainWord(std::string_view word) {
  return std::ranges::all_of(word, [](unsigned char c) {
    return std::isalpha(c) != 0 || std::string_view("-_.,:").contains(static_cast<char>(c));
  });
}

// Splits a command as a shell does, as far as quotes and semicolons go, and removes the quotes.
std::vector<std::string> shellWords(std::string_view command) {
  std::vector<std::string> words(1);
  char quote = 0;
  for (const char c : command) {
    if (quote != 0 ? c == quote : c == '\'' || c == '"')
      quote = quote == 0 ? c : '\0';
    else if (quote != 0 || (c != ';' && !std::string_view(kShellBlanks).contains(c)))
      words.back() += c;
    else if (!words.back().empty())
      words.emplace_back();
  }
  return words;
}

class ScriptSecrets {
 public:
  // The words of an absolute path, such as "clusterkit" or "local", also occur in ordinary messages.
  void addValue(const std::string& value) {
    if (isCommonText(value)) return;
    addLines(value);
    if (value.starts_with('/')) return;
    const std::vector<std::string> lines = splitSecrets({value}, "\r\n\t");
    for (const auto& parts : {lines, splitSecrets(lines, "@")})
      for (std::string& word : wordsOfSecrets(parts))
        if (!isCommonText(word)) secrets_.insert(std::move(word));
  }

  void addArgument(std::string_view previous, const std::string& argument) {
    if (isLongOption(argument) || isPublicOptionValue(previous, argument)) return;
    const std::size_t equals = argument.find('=');
    if (equals != std::string::npos && isLongOption(std::string_view(argument).substr(0, equals)))
      return addArgument(std::string_view(argument).substr(0, equals), argument.substr(equals + 1));
    if (const std::size_t blank = argument.find_first_of(kShellBlanks); blank != std::string::npos) {
      addLines(argument);
      if (equals < blank) addLines(argument.substr(equals + 1));
      return addCommand(argument);
    }
    if (isLocalPath(argument)) return;
    addValue(argument);
    if (argument.size() > 2 && argument[0] == '-') addValue(argument.substr(2));  // MySQL takes -pPASSWORD.
  }

  std::vector<std::string> all() const { return {secrets_.begin(), secrets_.end()}; }

 private:
  // Output is logged by lines, and a shell may escape line ends and tabs. So each line is a secret of its
  // own.
  void addLines(const std::string& value) {
    for (std::string& line : splitSecrets({value}, "\r\n\t")) secrets_.insert(std::move(line));
  }

  // An argument with spaces may be a command for `sh -c`, which contains the very words that it prints.
  void addCommand(const std::string& command) {
    std::string previous;
    for (const std::string& word : shellWords(command)) {
      const bool isValue = previous.starts_with('-') || isOneOf(previous, {"Bearer", "Basic"}) ||
                           word.find('=') < word.find_first_of(kShellBlanks);
      if (!isValue && word.find_first_of(kShellBlanks) != std::string::npos)
        addCommand(word);  // The word is shorter than the command by its quotes, so the recursion ends.
      else if (isValue || word.starts_with('-') || !isPlainWord(word))
        addArgument(previous, word);
      previous = word;
    }
  }

  std::set<std::string> secrets_;
};

}  // namespace

std::vector<std::string> secretsOfScript(const std::vector<std::string>& arguments,
                                         const std::map<std::string, std::string>& environment) {
  ScriptSecrets secrets;
  for (const auto& [name, value] : environment)
    if (!isPublicVariable(name)) secrets.addValue(value);
  std::string_view previous;
  for (const std::string& argument : arguments)
    secrets.addArgument(std::exchange(previous, argument), argument);
  return secrets.all();
}

}  // namespace clusterkit
