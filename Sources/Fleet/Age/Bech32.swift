/// The text form of age's keys (BIP 173), in lower case.
enum Bech32 {
  private static let digits = Array("qpzry9x8gf2tvdw0s3jn54khce6mua7l".utf8)

  static func encode(_ bytes: [UInt8], prefix: String) -> String {
    let values = regroup(bytes, from: 8, to: 5)
    let sum = checksum(values + Primitives.zeros(6), prefix: prefix) ^ 1
    let all = values + (0..<6).map { UInt8(sum >> (25 - 5 * $0) & 31) }
    return prefix + "1" + String(decoding: all.map { digits[Int($0)] }, as: UTF8.self)
  }

  /// The 32 bytes of a key; `nil` unless the text is exactly what `encode` makes of them.
  static func key(_ text: String, prefix: String) -> [UInt8]? {
    let values = text.utf8.dropFirst(prefix.utf8.count + 1).compactMap { digits.firstIndex(of: $0) }
    let bytes = Array(regroup(values.map { UInt8($0) }, from: 5, to: 8).prefix(32))
    return bytes.count == 32 && encode(bytes, prefix: prefix) == text ? bytes : nil
  }

  /// The same bits in groups of another size; zeros fill the last one.
  private static func regroup(_ values: [UInt8], from old: Int, to new: Int) -> [UInt8] {
    let mask = 1 << new - 1
    var (bits, count) = (0, 0)
    var result: [UInt8] = []
    for value in values {
      (bits, count) = ((bits << old | Int(value)) & 0xffff, count + old)
      while count >= new {
        count -= new
        result.append(UInt8(bits >> count & mask))
      }
    }
    if count > 0 { result.append(UInt8(bits << (new - count) & mask)) }
    return result
  }

  private static func checksum(_ values: [UInt8], prefix: String) -> Int {
    let generator = [0x3b6a_57b2, 0x2650_8e6d, 0x1ea1_19fa, 0x3d42_33dd, 0x2a14_62b3]
    let high: [UInt8] = prefix.utf8.map { $0 >> 5 }
    let low: [UInt8] = prefix.utf8.map { $0 & 31 }
    var sum = 1
    for value in high + [0] + low + values {
      let top = sum >> 25
      sum = (sum & 0x1ff_ffff) << 5 ^ Int(value)
      for (bit, term) in generator.enumerated() where top >> bit & 1 == 1 { sum ^= term }
    }
    return sum
  }
}
