// Builds values that look like log frames, as a client could that knows all but the salts and checksums.
#pragma once

#include <filesystem>
#include <random>
#include <string>
#include <vector>

#include "log_frames.hpp"

namespace clusterkit::sqlite {

// Returns the bytes of each segment in a store's directory.
std::vector<std::string> segmentsIn(const std::filesystem::path& store);

// Returns a value for the first entry of the next transaction in this store's directory. It is full of
// headers and frames with correct checksums and offsets, with and without a salt, for the current segment and
// later ones. They claim far higher terms, entries and transactions than a test reaches.
std::string lookAlikesFor(const std::filesystem::path& store, std::size_t size, std::mt19937_64& random);

// Returns the intact frames that a search of the whole segment finds, as version 0.2.0 does it.
std::vector<Frame> searchedIn(std::string_view segment);
// Returns whether such a search would find a look-alike in this store's directory.
bool hasBareLookAlikes(const std::filesystem::path& store);

}  // namespace clusterkit::sqlite
