// The one file that includes Boost.DLL.
#define BOOST_DLL_USE_STD_FS
#include "host/loader/plugin_library.hpp"

#include <dlfcn.h>

#include <algorithm>
#include <boost/dll/shared_library.hpp>
#include <new>

#include "base/text.hpp"
#include "host/loader/plugin_entry.hpp"
#include "host/loader/plugin_kinds.hpp"
#include "host/loader/private_copy.hpp"

namespace clusterkit {

// Holds the library without ever destroying it: Boost.DLL closes in its destructor.
struct PluginLibrary::Mapping {
  Mapping() { new (&library) boost::dll::shared_library(); }
  ~Mapping() {}
  Mapping(const Mapping&) = delete;
  Mapping& operator=(const Mapping&) = delete;

  union {
    boost::dll::shared_library library;
  };
};

namespace {

namespace fs = std::filesystem;

// Boost.DLL wraps the loader's own text and adds a cause that is always the same.
std::string loaderText(const std::string& what) {
  static const std::string before = "dlerror system message: ";
  const std::size_t start = what.find(before);
  if (start == std::string::npos) return oneLine(what);
  const std::size_t end = what.rfind("):");
  return oneLine(
      what.substr(start + before.size(), end == std::string::npos ? end : end - start - before.size()));
}

// The dynamic loader has refused the file.
class PluginNotMapped : public PluginRefused {
 public:
  using PluginRefused::PluginRefused;
};

std::string isolationAdvice(const PluginFile& file) {
  const auto isSink = [](const ComponentNote& component) { return roleOf(component.kind) == "sink"; };
  if (!file.notes || std::ranges::none_of(file.notes->components, isSink)) return {};
  return "; if the sink brings its own version of a library such as OpenSSL, set isolation = process";
}

void openLibrary(boost::dll::shared_library& library, const fs::path& path) {
  using boost::dll::load_mode::type;
  // Boost.DLL has no name for NODELETE but passes what it does not know on to dlopen.
  const type mode = boost::dll::load_mode::rtld_now | boost::dll::load_mode::rtld_local |
                    static_cast<type>(static_cast<unsigned>(RTLD_NODELETE));
  try {
    library.load(path, mode);
  } catch (const std::exception& e) {
    throw PluginNotMapped("cannot be mapped: " + loaderText(e.what()));
  }
}

const ck_entry* findEntry(const boost::dll::shared_library& library) {
  if (!library.has(CK_ENTRY_SYMBOL)) refuse("does not export " CK_ENTRY_SYMBOL);
  return &library.get<const ck_entry>(CK_ENTRY_SYMBOL);
}

}  // namespace

PluginLibrary::PluginLibrary(PluginFile file, std::unique_ptr<Mapping> mapping, const ck_entry* entry,
                             std::vector<const ck_component*> components)
    : file_(std::move(file)),
      mapping_(std::move(mapping)),
      entry_(entry),
      components_(std::move(components)) {}

PluginLibrary::~PluginLibrary() = default;

const ck_component* PluginLibrary::component(std::string_view kind, std::string_view id) const {
  for (const ck_component* component : components_)
    if (kind == component->kind && id == component->id) return component;
  return nullptr;
}

std::unique_ptr<PluginLibrary> mapPlugin(const PluginFile& file, const fs::path& copy) {
  if (!file.notes) refuse("has no notes");
  auto mapping = std::make_unique<PluginLibrary::Mapping>();
  openLibrary(mapping->library, copy);
  const ck_entry* entry = findEntry(mapping->library);
  auto components = checkEntry(entry, *file.notes);
  return std::make_unique<PluginLibrary>(file, std::move(mapping), entry, std::move(components));
}

PluginLibraries::PluginLibraries(fs::path copyFolder, PluginTrust trust)
    : copyFolder_(std::move(copyFolder)), trust_(std::move(trust)) {}

PluginLibraries::~PluginLibraries() = default;

const PluginLibrary& PluginLibraries::load(const PluginFile& file) {
  try {
    if (!file.ok()) refuse(file.refusal);
    for (const auto& library : libraries_)
      if (library->file().sha256 == file.sha256) return *library;
    libraries_.push_back(map(file));
    return *libraries_.back();
  } catch (const PluginNotMapped& e) {
    throw PluginRefused("plugin " + oneLine(file.path.string()) + " " + e.what() + isolationAdvice(file));
  } catch (const PluginRefused& e) {
    throw PluginRefused("plugin " + oneLine(file.path.string()) + " " + e.what());
  }
}

OwnedDescriptor PluginLibraries::openUnmapped(const PluginFile& file) const {
  try {
    if (!file.ok()) refuse(file.refusal);
    return openCopy(checkedCopy(file));
  } catch (const PluginRefused& e) {
    throw PluginRefused("plugin " + oneLine(file.path.string()) + " " + e.what());
  }
}

fs::path PluginLibraries::checkedCopy(const PluginFile& file) const {
  checkFolderTrust(file.path.parent_path(), trust_);
  const auto bytes = readPluginFile(file.path, trust_);
  const std::string sha256 = sha256Of(bytes);
  if (sha256 != file.sha256)
    refuse("has changed since it was checked: sha256 was " + file.sha256 + ", is " + sha256);
  checkAllowed(sha256, trust_);
  checkNotes(readPluginNotes(bytes));
  return copyFolder_.empty() ? installedFile(file, bytes) : privateCopy(copyFolder_, file, bytes, trust_);
}

std::unique_ptr<PluginLibrary> PluginLibraries::map(const PluginFile& file) {
  auto mapped = mapPlugin(file, checkedCopy(file));
  // The loader knows files by name and inode; a reused inode would give an old library for a new file.
  for (const auto& library : libraries_) {
    if (library->entry() == mapped->entry())
      refuse("was not mapped: the loader returned " + oneLine(library->file().path.string()) + " instead");
  }
  return mapped;
}

const ck_component& PluginLibraries::component(const PluginCatalog& catalog, std::string_view role,
                                               std::string_view id) {
  const ResolvedPlugin found = catalog.resolve(role, id);
  const ck_component* component = load(*found.file).component(found.component->kind, id);
  // The entry equals the note, which has it.
  if (component == nullptr)
    throw PluginRefused("plugin " + oneLine(found.file->path.string()) + " lost its component");
  return *component;
}

}  // namespace clusterkit
