private import CAge

/// libsodium's functions for arrays.
enum Primitives {
  /// Bytes that encryption adds.
  static let tagSize = 16

  static func random(_ count: Int) -> [UInt8] {
    var bytes = zeros(count)
    unsafe age_random(&bytes, count)
    return bytes
  }

  static func publicKey(of scalar: [UInt8]) -> [UInt8] {
    var point = zeros(32)
    unsafe age_public_key(&point, scalar)
    return point
  }

  /// `nil` for a point with which anyone would know the result.
  static func sharedSecret(_ scalar: [UInt8], _ point: [UInt8]) -> [UInt8]? {
    var secret = zeros(32)
    guard point.count == 32, unsafe age_shared_secret(&secret, scalar, point) else { return nil }
    return secret
  }

  static func hmac(_ text: [UInt8], key: [UInt8]) -> [UInt8] {
    var code = zeros(32)
    unsafe age_hmac(&code, key, key.count, text, text.count)
    return code
  }

  /// The first 32 bytes of HKDF-SHA-256 (RFC 5869).
  static func derive(from secret: [UInt8], salt: [UInt8] = zeros(32), for purpose: String) -> [UInt8] {
    hmac(Array(purpose.utf8) + [1], key: hmac(secret, key: salt))
  }

  static func encrypt(_ text: [UInt8], key: [UInt8], nonce: [UInt8] = zeros(12)) -> [UInt8] {
    var result = zeros(text.count + tagSize)
    unsafe age_encrypt(&result, text, text.count, nonce, key)
    return result
  }

  static func decrypt(_ text: [UInt8], key: [UInt8], nonce: [UInt8] = zeros(12)) -> [UInt8]? {
    guard text.count >= tagSize else { return nil }
    var result = zeros(text.count - tagSize)
    guard unsafe age_decrypt(&result, text, text.count, nonce, key) else { return nil }
    return result
  }

  static func zeros(_ count: Int) -> [UInt8] { Array(repeating: 0, count: count) }
}
