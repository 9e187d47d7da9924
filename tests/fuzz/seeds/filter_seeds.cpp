#include "fuzz/seeds/seeds.hpp"

namespace clusterkit::fuzz {

std::vector<Seed> filterSeeds() {
  const std::string then(1, '\0');
  return {
      {"consul_filter", "logic", "not (Service.Port == 80 or eu in Service.Tags) and Checks is not empty"},
      {"consul_filter", "pattern", "Checks.Output not matches `^(?i)a+[0-9]{2}$`" + then + "aa12"},
      {"consul_filter", "escapes", R"(Service.Meta["a\x22\n"] contains "\x61\u00e9\141")" + then + "a\"\n"},
      {"consul_filter", "types", R"(Service.Port != "0x5_0" or Service.Connect.Native == false)"},
      {"consul_filter", "refused", "Node.Meta.rack is empty or Service.Nothing == -1.5"},
  };
}

}  // namespace clusterkit::fuzz
