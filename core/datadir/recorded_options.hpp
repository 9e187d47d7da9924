// Converts a store's options to and from the record of its data directory.
#pragma once

#include <filesystem>

#include "datadir/folder_record.hpp"
#include "options/options.hpp"

namespace clusterkit {

// Returns the options to record: those that `section` sets, and default paths. Secrets are recorded only by
// name or file. `options` must have been read from `section`, whose relative paths begin at `base`.
RecordedOptions recordOptions(const ConfigSection& section, const CheckedOptions& options,
                              const std::filesystem::path& base);

// Returns the recorded options as a section [store]. Throws ConfigError if the store ran with a secret that
// was given inline, because its value is not recorded.
ConfigSection recordedSection(const std::filesystem::path& dataDir, const FolderRecord& record);

// Checks a recorded section for a store whose data_dir is `home`, and ignores unknown keys. Throws
// ConfigError.
CheckedOptions recordedOptions(const ConfigSection& section, const ck_component& store,
                               const std::filesystem::path& home);

}  // namespace clusterkit
