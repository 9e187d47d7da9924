// OpenSSL is loaded on the first use of TLS, so a node without TLS saves its 3 MB. To use another function of
// OpenSSL, add it to the list below.
#pragma once

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <memory>

namespace clusterkit::tls {

// clang-format off
#define CLUSTERKIT_OPENSSL_FUNCTIONS(F) \
  F(ASN1_STRING_get0_data) F(ASN1_STRING_length) F(ASN1_STRING_to_UTF8) F(ASN1_TIME_to_tm) \
  F(BIO_clear_flags) F(BIO_free) F(BIO_get_data) F(BIO_get_new_index) F(BIO_meth_new) F(BIO_meth_set_ctrl) \
  F(BIO_meth_set_read) F(BIO_meth_set_write) F(BIO_new) F(BIO_new_mem_buf) F(BIO_set_data) F(BIO_set_flags) \
  F(BIO_set_init) F(CRYPTO_free) \
  F(ERR_clear_error) F(ERR_peek_error) F(ERR_peek_last_error) F(ERR_reason_error_string) F(EVP_PKEY_free) \
  F(GENERAL_NAMES_free) F(OPENSSL_sk_num) F(OPENSSL_sk_value) F(PEM_read_bio_PrivateKey) F(PEM_read_bio_X509_AUX) \
  F(SSL_CTX_add_client_CA) F(SSL_CTX_ctrl) F(SSL_CTX_free) F(SSL_CTX_get_cert_store) F(SSL_CTX_new) \
  F(SSL_CTX_set_alpn_protos) F(SSL_CTX_set_alpn_select_cb) F(SSL_CTX_set_default_verify_paths) \
  F(SSL_CTX_set_options) F(SSL_CTX_set_session_id_context) F(SSL_CTX_set_verify) F(SSL_CTX_use_PrivateKey) \
  F(SSL_CTX_use_certificate) F(SSL_ctrl) F(SSL_do_handshake) F(SSL_free) F(SSL_get0_param) \
  F(SSL_get0_peer_certificate) F(SSL_get_error) F(SSL_get_ex_data) F(SSL_get_ex_data_X509_STORE_CTX_idx) \
  F(SSL_is_init_finished) F(SSL_new) F(SSL_set_alpn_protos) \
  F(SSL_pending) F(SSL_read) F(SSL_select_next_proto) F(SSL_set_accept_state) F(SSL_set_bio) \
  F(SSL_set_connect_state) F(SSL_set_ex_data) F(SSL_shutdown) F(SSL_write) F(TLS_client_method) F(TLS_server_method) \
  F(X509_NAME_ENTRY_get_data) F(X509_NAME_get_entry) F(X509_NAME_get_index_by_NID) F(X509_STORE_CTX_get_current_cert) \
  F(X509_STORE_CTX_get_error) F(X509_STORE_CTX_get_error_depth) F(X509_STORE_CTX_get_ex_data) F(X509_STORE_CTX_set_error) F(X509_STORE_add_cert) F(X509_STORE_set_flags) \
  F(X509_VERIFY_PARAM_set1_host) F(X509_VERIFY_PARAM_set1_ip_asc) F(X509_check_private_key) \
  F(X509_cmp_current_time) F(X509_free) F(X509_get0_notAfter) F(X509_get0_notBefore) F(X509_get_ext_d2i) \
  F(SSL_CTX_clear_options) F(SSL_CTX_load_verify_dir) F(X509_check_host) \
  F(SSL_CTX_get0_certificate) F(SSL_CTX_set_num_tickets) F(SSL_get0_verified_chain) F(SSL_get_peer_cert_chain) \
  F(TLS_method) F(X509_STORE_CTX_free) F(X509_STORE_CTX_get0_chain) F(X509_STORE_CTX_init) F(X509_STORE_CTX_new) \
  F(X509_STORE_CTX_set_flags) F(X509_check_purpose) F(X509_verify_cert) \
  F(SSL_CTX_set_session_ticket_cb) F(SSL_SESSION_get0_ticket_appdata) F(SSL_SESSION_set1_ticket_appdata) \
  F(SSL_get_session) F(X509_NAME_cmp) \
  F(X509_get_issuer_name) F(X509_get_subject_name) F(X509_verify_cert_error_string)
// clang-format on

struct OpenSsl {
#define CLUSTERKIT_OPENSSL_MEMBER(name) decltype(&::name) name;
  CLUSTERKIT_OPENSSL_FUNCTIONS(CLUSTERKIT_OPENSSL_MEMBER)
#undef CLUSTERKIT_OPENSSL_MEMBER
};

// Loads the library on the first call. Throws LoadError (context.hpp) if it is not installed. [any]
const OpenSsl& openssl();

struct Release {
  void operator()(BIO* bio) const { openssl().BIO_free(bio); }
  void operator()(X509* certificate) const { openssl().X509_free(certificate); }
  void operator()(EVP_PKEY* key) const { openssl().EVP_PKEY_free(key); }
  void operator()(SSL_CTX* context) const { openssl().SSL_CTX_free(context); }
  void operator()(X509_STORE_CTX* chain) const { openssl().X509_STORE_CTX_free(chain); }
  void operator()(GENERAL_NAMES* names) const { openssl().GENERAL_NAMES_free(names); }
};
template <class T>
using Owned = std::unique_ptr<T, Release>;

}  // namespace clusterkit::tls
