// `clusterkit new certificates`: writes a CA and certificates for a test cluster.
#include <arpa/inet.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>
#include <span>

#include "base/blanks.hpp"
#include "base/text.hpp"
#include "cli/common/commands.hpp"
#include "cli/common/whole_file.hpp"
#include "cli/local/certificates.hpp"

namespace fs = std::filesystem;

namespace clusterkit::cli {
namespace {

constexpr const char* kAuthority = "authority";

struct Files {
  Files(const fs::path& directory, const std::string& name)
      : certificate(directory / (name + ".pem")), key(directory / (name + ".key")) {}
  fs::path certificate, key;
};

bool consistsOf(const std::string& text, std::string_view others) {
  return std::all_of(text.begin(), text.end(), [&](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           others.find(c) != std::string_view::npos;
  });
}

bool isHost(const std::string& text) {
  in6_addr ignored{};
  // An IPv4 address also passes as a name.
  const bool isName = !text.empty() && text.size() <= 253 && consistsOf(text, ".-_*");
  return isName || ::inet_pton(AF_INET6, text.c_str(), &ignored) == 1;
}

// The name is used for two files.
void checkHolderName(const std::string& name) {
  if (name.empty() || name.size() > 64 || name[0] == '.' || name[0] == '-' || !consistsOf(name, ".-_:"))
    throw UsageError("new certificates: " + inQuotes(name) +
                     ": expected a name of 1 to 64 letters, digits and . - _ :, not . or - first");
  if (name == kAuthority) throw UsageError("new certificates: the name 'authority' is reserved for the CA");
}

// Parses "node-1" or "node-1=10.0.0.1,node1.example". The loopback is always included, because a server is
// also called from its own machine.
Holder serverOf(const std::string& word) {
  const std::size_t equals = word.find('=');
  Holder server{word.substr(0, equals), {"localhost", "127.0.0.1", "::1"}};
  checkHolderName(server.name);
  const auto hosts = equals == std::string::npos ? std::vector{server.name}
                                                 : splitWithoutBlanks(word.substr(equals + 1), ',');
  for (const std::string& host : hosts) {
    if (!isHost(host))
      throw UsageError("new certificates: " + inQuotes(host) + " of " + server.name +
                       " is not a host name or an IP address");
    if (std::find(server.hosts.begin(), server.hosts.end(), host) == server.hosts.end())
      server.hosts.push_back(host);
  }
  return server;
}

std::vector<Holder> parseHolders(const Arguments& arguments) {
  std::vector<Holder> holders;
  std::set<std::string> names;
  // The first argument is the directory.
  for (const auto& [flag, name] : std::span(arguments.inOrder()).subspan(1)) {
    if (!flag.empty()) checkHolderName(name);
    holders.push_back(flag.empty() ? serverOf(name) : Holder{name, {}});
    if (!names.insert(holders.back().name).second)
      throw UsageError("new certificates: '" + holders.back().name + "' is given twice");
  }
  return holders;
}

void write(const fs::path& path, const std::string& text) {
  WholeFile file(path);
  file.stream() << text;
  file.finish();
}

void write(const Files& files, const CertifiedKey& made) {
  write(files.key, made.key);
  write(files.certificate, made.certificate);
  fs::permissions(files.certificate, fs::perms(0644));
}

std::string contentOf(const fs::path& path) {
  std::ifstream in(path, std::ios::binary);
  if (!in) throw RequestRefused(path.string() + " cannot be read; it belongs to the CA");
  return {std::istreambuf_iterator<char>(in), {}};
}

CertifiedKey readAuthority(const fs::path& directory) {
  const Files files(directory, kAuthority);
  if (fs::exists(files.certificate) || fs::exists(files.key))
    return {contentOf(files.certificate), contentOf(files.key)};
  const CertifiedKey made = newAuthority();
  fs::create_directories(directory);
  write(files, made);
  return made;
}

void print(Printer& out, const Holder& holder, const Files& files, const fs::path& authority) {
  if (holder.hosts.empty()) {
    out.line({"# " + holder.name, Tone::Strong});
    out.line("export CLUSTERKIT_AUTHORITIES=" + authority.string());
    out.line("export CLUSTERKIT_CERTIFICATE=" + files.certificate.string());
    out.line("export CLUSTERKIT_KEY=" + files.key.string());
    return;
  }
  out.line({"; " + holder.name, Tone::Strong});
  out.line("[http]");
  out.line("tls_certificate = " + files.certificate.string());
  out.line("tls_key = " + files.key.string());
  out.line("tls_authorities = " + authority.string());
}

}  // namespace

// Signs with the CA in the directory, or creates one. Prints the configuration that uses the files. Never
// changes an existing file.
void newCertificates(const Session& session, const Arguments& arguments) {
  if (arguments.inOrder().size() < 2 || !arguments.inOrder().front().flag.empty()) arguments.refuse();
  const fs::path directory = fs::absolute(arguments.word(0)).lexically_normal();
  const std::vector<Holder> holders = parseHolders(arguments);
  for (const Holder& holder : holders)
    for (const fs::path& file :
         {Files(directory, holder.name).certificate, Files(directory, holder.name).key})
      if (fs::exists(fs::symlink_status(file)))
        throw UsageError("new certificates: " + file.string() + " exists already");
  const CertifiedKey authority = readAuthority(directory);
  for (const Holder& holder : holders) {
    const Files files(directory, holder.name);
    write(files, newCertificate(authority, holder));
    print(session.out, holder, files, Files(directory, kAuthority).certificate);
  }
}

}  // namespace clusterkit::cli
