// Reads the fields of a certificate.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tls/openssl.hpp"
#include "tls/period.hpp"

namespace clusterkit::tls {

// Returns the holder's name: the common name, or else the first DNS name, e-mail address or URI. Returns
// nothing if there is no name or several common names, or if the name is too long, has control characters or
// cannot be decoded.
std::optional<std::string> holderOf(const X509* certificate);
// Returns the names that holderOf() could return if the alternative names were in another order. The result
// is empty for a certificate with a common name.
std::vector<std::string> aliasesOf(const X509* certificate);
// Returns a message if the certificate has several common names, and otherwise an empty string. CAs write
// them in either order, so none of them identifies the holder.
std::string whyAmbiguous(const X509* certificate);
Period periodOf(const X509* certificate);
// Returns the period in which all certificates of `chain` are valid, with the holder of the first.
Period periodOf(const STACK_OF(X509) * chain);
// Returns the DNS names and IP addresses that the certificate is valid for.
std::vector<std::string> hostsOf(const X509* certificate);
// Returns the issuer's common name for messages, or a placeholder if it has none.
std::string issuerOf(const X509* certificate);
std::string toText(const ASN1_TIME* time);  // Formats the date, such as "2026-12-21".

}  // namespace clusterkit::tls
