#include "COpenSSL.h"
#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/pkcs12.h>
#include <openssl/pkcs7.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>
#include <limits.h>
#include <string.h>

X509 *pki_certificate_read(const uint8_t *pem, size_t count, STACK_OF(X509) **rest) {
  *rest = NULL;
  BIO *input = count <= INT_MAX ? BIO_new_mem_buf(pem, (int)count) : NULL;
  STACK_OF(X509) *others = sk_X509_new_null();
  X509 *first = input && others ? PEM_read_bio_X509(input, NULL, NULL, NULL) : NULL;
  X509 *next = NULL;
  while (first && (next = PEM_read_bio_X509(input, NULL, NULL, NULL))) {
    if (sk_X509_push(others, next) > 0) continue;
    X509_free(next);
    break;
  }
  // The end of the text is an error like any other: there is no further start line.
  int is_whole = first && !next && ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
  BIO_free(input);
  if (is_whole) ERR_clear_error();
  if (is_whole && sk_X509_num(others) > 0) {
    *rest = others;
    return first;
  }
  sk_X509_pop_free(others, X509_free);
  if (is_whole) return first;
  X509_free(first);
  return NULL;
}

void pki_certificates_release(STACK_OF(X509) *certificates) { sk_X509_pop_free(certificates, X509_free); }

X509 *pki_certificates_issuer(const STACK_OF(X509) *certificates, X509 *certificate) {
  for (int index = 0; index < sk_X509_num(certificates); index++) {
    X509 *candidate = sk_X509_value(certificates, index);
    int code = X509_check_issued(candidate, certificate);
    // One that may not sign is still the one that did: a verification says so.
    if (code == X509_V_OK || code == X509_V_ERR_KEYUSAGE_NO_CERTSIGN) return candidate;
  }
  return NULL;
}

int pki_certificates_have_key(const STACK_OF(X509) *certificates, const EVP_PKEY *key) {
  for (int index = 0; index < sk_X509_num(certificates); index++)
    if (pki_certificate_has_key(sk_X509_value(certificates, index), key)) return 1;
  return 0;
}

int pki_certificate_is_signed_by(X509 *certificate, X509 *issuer) {
  EVP_PKEY *key = X509_get0_pubkey(issuer);
  return key && X509_check_ca(issuer) != 0 && X509_check_issued(issuer, certificate) == X509_V_OK
    && X509_verify(certificate, key) == 1;
}

static void write_all(BIO *output, const STACK_OF(X509) *certificates) {
  for (int index = 0; index < sk_X509_num(certificates); index++)
    PEM_write_bio_X509(output, sk_X509_value(certificates, index));
}

static void write_one(BIO *output, X509 *certificate) {
  if (certificate) PEM_write_bio_X509(output, certificate);
  X509_free(certificate);
}

static void write_pkcs7(BIO *output, PKCS7 *file) {
  if (file && PKCS7_type_is_signed(file) && file->d.sign) write_all(output, file->d.sign->cert);
  PKCS7_free(file);
}

static void write_pkcs12(BIO *output, PKCS12 *file, const char *passphrase) {
  EVP_PKEY *key = NULL;
  X509 *own = NULL;
  STACK_OF(X509) *others = NULL;
  if (file && PKCS12_parse(file, passphrase, &key, &own, &others)) {
    write_one(output, own);
    write_all(output, others);
  }
  sk_X509_pop_free(others, X509_free);
  EVP_PKEY_free(key);
  PKCS12_free(file);
}

size_t pki_certificates_convert(
  const uint8_t *bytes, size_t count, const char *passphrase, uint8_t *pem, size_t capacity) {
  BIO *output = count <= INT_MAX ? BIO_new(BIO_s_mem()) : NULL;
  if (!output) return 0;
  for (int form = 0; form < 5 && BIO_pending(output) == 0; form++) {
    BIO *input = BIO_new_mem_buf(bytes, (int)count);
    if (!input) break;
    switch (form) {
      // With an empty passphrase, OpenSSL does not ask the terminal for one.
      case 0: write_one(output, PEM_read_bio_X509_AUX(input, NULL, NULL, "")); break;
      case 1: write_pkcs7(output, PEM_read_bio_PKCS7(input, NULL, NULL, "")); break;
      case 2: write_one(output, d2i_X509_bio(input, NULL)); break;
      case 3: write_pkcs7(output, d2i_PKCS7_bio(input, NULL)); break;
      default: write_pkcs12(output, d2i_PKCS12_bio(input, NULL), passphrase); break;
    }
    BIO_free(input);
  }
  char *text = NULL;
  long length = BIO_get_mem_data(output, &text);
  size_t size = length > 0 && (size_t)length <= capacity ? (size_t)length : 0;
  if (size > 0) memcpy(pem, text, size);
  BIO_free(output);
  return size;
}

int pki_certificate_is_self_signed(X509 *certificate) {
  return (X509_get_extension_flags(certificate) & EXFLAG_SS) != 0;
}

size_t pki_certificate_write_name(const X509 *certificate, int of_issuer, uint8_t *text, size_t capacity) {
  const X509_NAME *name =
    of_issuer ? X509_get_issuer_name(certificate) : X509_get_subject_name(certificate);
  BIO *output = BIO_new(BIO_s_mem());
  if (!output) return 0;
  size_t count = 0;
  // Letters beyond ASCII stay, control characters do not.
  if (X509_NAME_print_ex(output, name, 0, XN_FLAG_RFC2253 & ~ASN1_STRFLGS_ESC_MSB) >= 0) {
    char *bytes = NULL;
    long length = BIO_get_mem_data(output, &bytes);
    if (length > 0) count = (size_t)length;
    if (count <= capacity) memcpy(text, bytes, count);
  }
  BIO_free(output);
  return count;
}
