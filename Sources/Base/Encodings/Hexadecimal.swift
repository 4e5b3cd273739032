/// Two digits for each byte.
public enum Hexadecimal {
  public static func digits(_ bytes: [UInt8], isUppercase: Bool = false) -> [UInt8] {
    var digits: [UInt8] = []
    digits.reserveCapacity(bytes.count * 2)
    for byte in bytes {
      for half in [byte >> 4, byte & 15] { digits.append(half + (half < 10 ? 48 : isUppercase ? 55 : 87)) }
    }
    return digits
  }

  public static func text(_ bytes: [UInt8], isUppercase: Bool = false) -> String {
    String(decoding: digits(bytes, isUppercase: isUppercase), as: UTF8.self)
  }
}
