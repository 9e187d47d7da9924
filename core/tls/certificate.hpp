// What is said in a certificate.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tls/openssl.hpp"
#include "tls/period.hpp"

namespace clusterkit::tls {

// Whom it names: the common name, or the first DNS name, e-mail address or URI. Nothing when there is none, when it
// is ambiguous, and for names that are too long, have control characters or cannot be decoded.
std::optional<std::string> holderOf(const X509* certificate);
// Empty, or that it has several common names. Authorities write them in either order, so none of them is the holder's.
std::string whyAmbiguous(const X509* certificate);
Period periodOf(const X509* certificate);
// The time in which all of `chain` are valid, with the name in the first.
Period periodOf(const STACK_OF(X509) * chain);
// The hosts that it is for: names and IP addresses.
std::vector<std::string> hostsOf(const X509* certificate);
std::string issuerOf(const X509* certificate);
std::string toText(const ASN1_TIME* time);  // "2026-12-21"

}  // namespace clusterkit::tls
