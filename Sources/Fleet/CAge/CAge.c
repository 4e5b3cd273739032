#include "CAge.h"

#include <sodium.h>
#include <stdlib.h>

// Seeds the generator and picks the code for this processor, once. It fails only if a mutex does.
static void start(void) {
  if (sodium_init() < 0) abort();
}

void age_random(uint8_t *bytes, size_t count) {
  start();
  randombytes_buf(bytes, count);
}

void age_public_key(uint8_t *result, const uint8_t *scalar) {
  start();
  crypto_scalarmult_base(result, scalar);
}

bool age_shared_secret(uint8_t *result, const uint8_t *scalar, const uint8_t *point) {
  start();
  return crypto_scalarmult(result, scalar, point) == 0;
}

void age_hmac(uint8_t *result, const uint8_t *key, size_t key_count, const uint8_t *text, size_t count) {
  crypto_auth_hmacsha256_state state;
  crypto_auth_hmacsha256_init(&state, key, key_count);
  crypto_auth_hmacsha256_update(&state, text, count);
  crypto_auth_hmacsha256_final(&state, result);
  sodium_memzero(&state, sizeof state);
}

void age_encrypt(uint8_t *result, const uint8_t *text, size_t count, const uint8_t *nonce, const uint8_t *key) {
  crypto_aead_chacha20poly1305_ietf_encrypt(result, NULL, text, count, NULL, 0, NULL, nonce, key);
}

bool age_decrypt(uint8_t *result, const uint8_t *text, size_t count, const uint8_t *nonce, const uint8_t *key) {
  return crypto_aead_chacha20poly1305_ietf_decrypt(result, NULL, NULL, text, count, NULL, 0, nonce, key) == 0;
}
