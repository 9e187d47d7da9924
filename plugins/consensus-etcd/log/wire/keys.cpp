#include "log/wire/keys.hpp"

#include <clusterkit/types.hpp>
#include <utility>

#include "log/wire/codec.hpp"

namespace clusterkit::etcd {

Keys::Keys(const std::string& prefix, std::uint64_t cluster)
    : owner_(prefix + "/owner"), ticket_(prefix + "/ticket"), root_(prefix + "/" + hex64(cluster) + "/") {}

// `directory` ends with a slash.
KeyRange Keys::below(std::string directory) {
  std::string end = directory;
  ++end.back();
  return {std::move(directory), std::move(end)};
}

KeyRange Keys::upTo(const char* directory, std::uint64_t index) const {
  return {root_ + directory, root_ + directory + hex64(index + 1)};
}

KeyRange Keys::watched() const { return {root_, root_ + "part"}; }

std::string Keys::holder(std::uint64_t member) const { return root_ + "alive/" + hex64(member); }

std::optional<std::uint64_t> Keys::parseMember(std::string_view key) const {
  const std::string directory = root_ + "alive/";
  return key.starts_with(directory) ? numberInHex(key.substr(directory.size())) : std::nullopt;
}

std::string Keys::batch(std::uint64_t last) const { return root_ + "log/" + hex64(last); }

bool Keys::isBatch(std::string_view key) const {
  return key.starts_with(root_) && key.substr(root_.size()).starts_with("log/");
}

KeyRange Keys::batchesAfter(std::uint64_t index) const {
  return {batch(index + 1), below(root_ + "log/").end};
}

KeyRange Keys::batchesUpTo(std::uint64_t index) const { return upTo("log/", index); }

std::string Keys::part(const Position& after, std::uint64_t number) const {
  return parts(after).key + hex64(number);
}

KeyRange Keys::parts(const Position& after) const {
  return below(root_ + "part/" + hex64(after.index) + "/" + hex64(after.hash) + "/");
}

KeyRange Keys::partsUpTo(std::uint64_t index) const { return upTo("part/", index); }

std::string Keys::chunk(const Manifest& manifest, std::uint64_t offset) const {
  return chunks(manifest).key + hex64(offset);
}

KeyRange Keys::chunks(const Manifest& manifest) const {
  return below(root_ + "snap/" + hex64(manifest.checkpoint.at.index) + "/" + hex64(manifest.epoch) + "/");
}

KeyRange Keys::chunksUpTo(std::uint64_t index) const { return upTo("snap/", index); }

}  // namespace clusterkit::etcd
