#include "cli/kit/common/elf_symbols.hpp"

#include <elf.h>

#include <cstring>
#include <string_view>

namespace clusterkit::kit {
namespace {

template <class Record>
std::optional<Record> recordAt(std::span<const std::uint8_t> file, std::uint64_t table,
                               std::uint64_t number) {
  if (table > file.size() || number >= (file.size() - table) / sizeof(Record)) return std::nullopt;
  Record record;
  std::memcpy(&record, file.data() + table + number * sizeof record, sizeof record);
  return record;
}

std::optional<ElfSymbols> symbolsOf(std::span<const std::uint8_t> file, const Elf64_Shdr& table,
                                    const Elf64_Shdr& texts) {
  if (texts.sh_offset > file.size() || texts.sh_size > file.size() - texts.sh_offset) return std::nullopt;
  const std::string_view names(reinterpret_cast<const char*>(file.data()) + texts.sh_offset, texts.sh_size);
  ElfSymbols all;
  for (std::uint64_t i = 1; i < table.sh_size / sizeof(Elf64_Sym); ++i) {
    const auto symbol = recordAt<Elf64_Sym>(file, table.sh_offset, i);
    if (!symbol || symbol->st_name >= names.size()) return std::nullopt;
    const std::string_view rest = names.substr(symbol->st_name);
    const int binding = ELF64_ST_BIND(symbol->st_info);
    // An absolute symbol is the name of a version.
    if (binding == STB_LOCAL || symbol->st_shndx == SHN_ABS) continue;
    auto& list = symbol->st_shndx == SHN_UNDEF ? all.imported
                 : binding == STB_GNU_UNIQUE   ? all.unique
                                               : all.exported;
    list.emplace_back(rest.substr(0, rest.find('\0')));
  }
  return all;
}

}  // namespace

std::optional<ElfSymbols> readElfSymbols(std::span<const std::uint8_t> file) {
  const auto header = recordAt<Elf64_Ehdr>(file, 0, 0);
  if (!header) return std::nullopt;
  for (std::uint64_t i = 0; i < header->e_shnum; ++i) {
    const auto section = recordAt<Elf64_Shdr>(file, header->e_shoff, i);
    if (!section || section->sh_type != SHT_DYNSYM) continue;
    const auto texts = recordAt<Elf64_Shdr>(file, header->e_shoff, section->sh_link);
    return texts ? symbolsOf(file, *section, *texts) : std::nullopt;
  }
  return std::nullopt;
}

}  // namespace clusterkit::kit
