// The primitives of the age format, from libsodium. Keys and results have 32 bytes, nonces 12, tags 16.
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

void age_random(uint8_t *bytes, size_t count);

// X25519; false for a point of small order.
void age_public_key(uint8_t *result, const uint8_t *scalar);
bool age_shared_secret(uint8_t *result, const uint8_t *scalar, const uint8_t *point);

// HMAC-SHA-256 with a key of any length.
void age_hmac(uint8_t *result, const uint8_t *key, size_t key_count, const uint8_t *text, size_t count);

// ChaCha20-Poly1305 (RFC 8439). `count` is the length of `text`.
void age_encrypt(uint8_t *result, const uint8_t *text, size_t count, const uint8_t *nonce, const uint8_t *key);
bool age_decrypt(uint8_t *result, const uint8_t *text, size_t count, const uint8_t *nonce, const uint8_t *key);
