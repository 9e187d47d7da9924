#include "datadir/recorded_options.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "options/written_value.hpp"

namespace fs = std::filesystem;

namespace clusterkit {

RecordedOptions recordOptions(const ConfigSection& section, const CheckedOptions& options,
                              const fs::path& base) {
  RecordedOptions recorded;
  for (const ck_option& row : options.rows()) {
    const std::string name = row.name;
    const bool given = section.values.contains(name);
    if (row.type != CK_TYPE_SECRET) {
      // A default path depends on where the configuration lies.
      const bool defaultPath = row.type == CK_TYPE_PATH && !options.text(name).empty();
      if ((given && options.has(name)) || defaultPath) recorded.values[name] = options.text(name);
    } else if (given) {
      recorded.secrets.push_back(name);
    } else if (const auto file = section.values.find(name + "_file"); file != section.values.end()) {
      const auto isRow = [&](const ck_option& other) { return file->first == other.name; };
      if (std::ranges::none_of(options.rows(), isRow))
        recorded.values[file->first] = (base / meantPath(file->second, base)).string();
    }
  }
  return recorded;
}

ConfigSection recordedSection(const fs::path& dataDir, const FolderRecord& record) {
  const std::string origin = (dataDir / kRecordFile).string();
  if (!record.options.secrets.empty()) {
    const std::string& secret = record.options.secrets.front();
    throw ConfigError("store " + record.store + " of the data directory " + dataDir.string() +
                      " needs its secret " + inQuotes(secret) +
                      ", and no secret is recorded: start the node once with plugins.store = " +
                      record.store + " and the secret in a file, [store] " + secret + "_file");
  }
  ConfigSection section{"store", "", origin, {}};
  for (const auto& [key, value] : record.options.values) section.values[key] = {value, origin};
  return section;
}

CheckedOptions recordedOptions(const ConfigSection& section, const ck_component& store,
                               const fs::path& home) {
  // The plugin may have been replaced by a version with fewer options.
  return CheckedOptions(section, optionRows(store), {home, home.string(), {}, UnknownKeys::Ignore});
}

}  // namespace clusterkit
