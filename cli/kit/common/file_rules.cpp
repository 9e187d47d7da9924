// Rules about the symbols that the file exports and imports.
#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "cli/kit/common/common_rules.hpp"
#include "cli/kit/common/elf_symbols.hpp"

namespace clusterkit::kit::common_rules {
namespace {

using namespace std::string_view_literals;

constexpr std::array kOfTheLinker{"_init"sv, "_fini"sv, "_edata"sv, "_end"sv, "__bss_start"sv};

constexpr std::array kNotDeterministic{
    "clock"sv,          "clock_gettime"sv, "clock_nanosleep"sv, "gettimeofday"sv,  "time"sv,
    "timespec_get"sv,   "nanosleep"sv,     "sleep"sv,           "usleep"sv,        "timerfd_create"sv,
    "pthread_create"sv, "thrd_create"sv,   "thrd_sleep"sv,      "getrandom"sv,     "getentropy"sv,
    "rand"sv,           "random"sv,        "arc4random"sv,      "arc4random_buf"sv};
// These are parts of the mangled names of std::chrono's clocks, std::thread and std::random_device.
constexpr std::array kNotDeterministicInCxx{"_clock3nowEv"sv, "6thread15_M_start_thread"sv,
                                            "13random_device"sv};

ElfSymbols symbolsOf(const Trial& trial) {
  auto symbols = readElfSymbols(trial.subject().bytes);
  if (!symbols) skip("the file has no section of dynamic symbols that the kit can read");
  return std::move(*symbols);
}

void expectNone(std::vector<std::string> symbols, const std::string& what) {
  if (symbols.empty()) return;
  const std::size_t shown = std::min<std::size_t>(symbols.size(), 5), more = symbols.size() - shown;
  symbols.resize(shown);
  breach(what + " " + joined(symbols) + (more != 0 ? " and " + std::to_string(more) + " more" : ""));
}

}  // namespace

void entry(Trial& trial) { trial.component(); }

void oneSymbol(Trial& trial) {
  std::vector<std::string> others = symbolsOf(trial).exported;
  std::erase_if(others, [](const std::string& name) {
    return name == CK_ENTRY_SYMBOL || std::ranges::count(kOfTheLinker, name) != 0;
  });
  expectNone(others, "the file also exports");
}

void noUniqueSymbols(Trial& trial) {
  expectNone(symbolsOf(trial).unique, "two copies of the file would share the GNU-unique");
}

void deterministicImports(Trial& trial) {
  if (!trial.has(CK_COMPONENT_DETERMINISTIC)) skip("the component is not DETERMINISTIC");
  for (const ComponentNote& other : trial.subject().file.notes.value().components)
    if ((other.flags & CK_COMPONENT_DETERMINISTIC) == 0)
      skip("the file also has the component " + other.id + ", which may import all");
  std::vector<std::string> found;
  const ElfSymbols symbols = symbolsOf(trial);
  for (const std::string& name : symbols.imported)
    if (std::ranges::count(kNotDeterministic, name) != 0 ||
        std::ranges::any_of(kNotDeterministicInCxx,
                            [&](std::string_view part) { return name.find(part) != std::string::npos; }))
      found.push_back(name);
  expectNone(found, "the component is DETERMINISTIC, and the file imports");
}

}  // namespace clusterkit::kit::common_rules
