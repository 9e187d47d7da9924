#include "tls/certificate.hpp"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <string_view>

namespace clusterkit::tls {
namespace {

constexpr std::size_t kMaxName = 256;

std::string_view bytesOf(const ASN1_STRING* text) {
  return {reinterpret_cast<const char*>(ASN1_STRING_get0_data(text)),
          static_cast<std::size_t>(ASN1_STRING_length(text))};
}

// Returns the distinct common names as UTF-8. One that cannot be decoded becomes a control character, which
// no valid name contains.
std::vector<std::string> commonNamesIn(const X509_NAME* name) {
  std::vector<std::string> names;
  for (int at = -1; (at = X509_NAME_get_index_by_NID(name, NID_commonName, at)) >= 0;) {
    unsigned char* text = nullptr;
    const int size = ASN1_STRING_to_UTF8(&text, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(name, at)));
    if (size < 0) ERR_clear_error();
    std::string one =
        size < 0 ? "\x7f" : std::string(reinterpret_cast<const char*>(text), static_cast<std::size_t>(size));
    OPENSSL_free(text);
    if (!one.empty() && std::find(names.begin(), names.end(), one) == names.end())
      names.push_back(std::move(one));
  }
  return names;
}

// Returns the last common name for messages, or an empty string.
std::string commonNameIn(const X509_NAME* name) {
  const std::vector<std::string> names = commonNamesIn(name);
  return names.empty() ? "" : names.back();
}

std::chrono::sys_seconds secondsOf(const ASN1_TIME* time) {
  std::tm parts{};
  if (ASN1_TIME_to_tm(time, &parts) != 1) return {};
  return std::chrono::sys_seconds(std::chrono::seconds(::timegm(&parts)));
}

template <class Visit>
void eachName(const X509* certificate, Visit visit) {
  const Owned<GENERAL_NAMES> names(
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)));
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) visit(*sk_GENERAL_NAME_value(names.get(), i));
}

bool namesHolder(const GENERAL_NAME& name) {
  return name.type == GEN_DNS || name.type == GEN_EMAIL || name.type == GEN_URI;
}

// Accepts a name of 1 to 256 bytes without control characters (U+0000 to U+001F, U+007F to U+009F).
bool isPlain(std::string_view name) {
  unsigned char before = 0;
  for (const char c : name) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte < 0x20 || byte == 0x7f || (before == 0xc2 && byte < 0xa0)) return false;
    before = byte;
  }
  return !name.empty() && name.size() <= kMaxName;
}

std::string formatAddress(std::string_view bytes) {
  std::array<char, INET6_ADDRSTRLEN> text{};
  const int family = bytes.size() == 4 ? AF_INET : AF_INET6;
  const bool known = bytes.size() == 4 || bytes.size() == 16;
  return known && ::inet_ntop(family, bytes.data(), text.data(), text.size()) != nullptr ? text.data() : "";
}

}  // namespace

std::optional<std::string> holderOf(const X509* certificate) {
  const std::vector<std::string> common = commonNamesIn(X509_get_subject_name(certificate));
  if (common.size() > 1) return std::nullopt;
  std::string name = common.empty() ? "" : common.front();
  eachName(certificate, [&](const GENERAL_NAME& other) {
    if (name.empty() && namesHolder(other)) name = bytesOf(other.d.ia5);
  });
  return isPlain(name) ? std::optional(name) : std::nullopt;
}

std::vector<std::string> aliasesOf(const X509* certificate) {
  std::vector<std::string> names;
  if (!commonNamesIn(X509_get_subject_name(certificate)).empty()) return names;
  eachName(certificate, [&](const GENERAL_NAME& other) {
    if (namesHolder(other) && isPlain(bytesOf(other.d.ia5))) names.emplace_back(bytesOf(other.d.ia5));
  });
  return names;
}

std::string whyAmbiguous(const X509* certificate) {
  const std::vector<std::string> names = commonNamesIn(X509_get_subject_name(certificate));
  if (names.size() < 2) return {};
  const auto shown = [](const std::string& name) {
    return isPlain(name) ? "'" + name + "'" : "one that is not text";
  };
  return "has several common names (" + shown(names[0]) + ", " + shown(names[1]) +
         (names.size() > 2 ? ", …" : "") + "), so it names nobody; allowed: one common name";
}

Period periodOf(const X509* certificate) {
  return {holderOf(certificate).value_or(""), secondsOf(X509_get0_notBefore(certificate)),
          secondsOf(X509_get0_notAfter(certificate))};
}

Period periodOf(const STACK_OF(X509) * chain) {
  Period all{{}, std::chrono::sys_seconds::min(), std::chrono::sys_seconds::max()};
  for (int i = 0; i < sk_X509_num(chain); ++i) {
    const Period one = periodOf(sk_X509_value(chain, i));
    if (i == 0) all.name = one.name;
    all.begins = std::max(all.begins, one.begins);
    all.ends = std::min(all.ends, one.ends);
  }
  return all;
}

std::vector<std::string> hostsOf(const X509* certificate) {
  std::vector<std::string> hosts;
  eachName(certificate, [&](const GENERAL_NAME& name) {
    std::string host;
    if (name.type == GEN_DNS) host = bytesOf(name.d.dNSName);
    if (name.type == GEN_IPADD) host = formatAddress(bytesOf(name.d.iPAddress));
    if (isPlain(host)) hosts.push_back(std::move(host));
  });
  // OpenSSL looks at the common name when there is no other.
  std::string common = commonNameIn(X509_get_subject_name(certificate));
  if (hosts.empty() && isPlain(common)) hosts.push_back(std::move(common));
  return hosts;
}

std::string issuerOf(const X509* certificate) {
  const std::string name = commonNameIn(X509_get_issuer_name(certificate));
  return isPlain(name) ? name : "a CA without a name";
}

std::string toText(const ASN1_TIME* time) {
  std::tm parts{};
  std::array<char, 32> text{};
  if (ASN1_TIME_to_tm(time, &parts) != 1) return "an unknown day";
  return {text.data(), std::strftime(text.data(), text.size(), "%Y-%m-%d", &parts)};
}

}  // namespace clusterkit::tls
