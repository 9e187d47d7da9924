// The options of a store, into the record of its folder and out of it. [ctl]
#pragma once

#include <filesystem>

#include "datadir/folder_record.hpp"
#include "options/options.hpp"

namespace clusterkit {

// `options` were read from `section`, whose relative paths begin at `base`.
RecordedOptions recordOptions(const ConfigSection& section, const CheckedOptions& options,
                              const std::filesystem::path& base);

// As a section [store] of this store. Throws ConfigError when the store needs a secret that is not recorded.
ConfigSection recordedSection(const std::filesystem::path& dataDir, const FolderRecord& record);

// The options of a recorded section, for a store whose data_dir is `home`. Throws ConfigError.
CheckedOptions recordedOptions(const ConfigSection& section, const ck_component& store,
                               const std::filesystem::path& home);

}  // namespace clusterkit
