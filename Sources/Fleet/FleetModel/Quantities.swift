/// A TCP or UDP port, 1 to 65535.
public struct PortNumber: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The number.
  public let value: UInt16

  /// Takes a number from 1 to 65535.
  public init?(_ value: Int) {
    guard (1...65535).contains(value) else { return nil }
    self.value = UInt16(value)
  }

  /// Takes a literal of this module's.
  init(unchecked value: UInt16) { self.value = value }

  /// Decimal.
  public var description: String { String(value) }

  /// Whether binding it needs CAP_NET_BIND_SERVICE (ip(7)).
  public var isPrivileged: Bool { value < 1024 }

  public static func < (left: PortNumber, right: PortNumber) -> Bool { left.value < right.value }
}

/// A number and its unit as people type them: `100G`, `1.92 TB`, `10 s`.
private struct Measure {
  private let digits: UInt64
  /// How many of the digits follow the point.
  private let places: Int
  let unit: String

  init?(_ text: Substring) {
    let (point, zero) = (UInt8(ascii: "."), UInt8(ascii: "0"))
    let number = text.utf8.prefix { (zero...zero + 9).contains($0) || $0 == point }
    let fraction = number.drop { $0 != point }.dropFirst()
    let figures = number.filter { $0 != point }
    guard (1...15).contains(figures.count), number.first != point, number.last != point,
      !fraction.contains(point)
    else { return nil }
    let rest = text[number.endIndex...]
    digits = figures.reduce(0) { $0 * 10 + UInt64($1 - zero) }
    places = fraction.count
    unit = String(rest.first == " " ? rest.dropFirst() : rest)
  }

  /// The number of something smaller, and whether nothing was cut off; `nil` when it is too large.
  func times(_ factor: UInt64) -> (value: UInt64, isExact: Bool)? {
    let (product, isTooLarge) = digits.multipliedReportingOverflow(by: factor)
    guard !isTooLarge else { return nil }
    let (value, rest) = product.quotientAndRemainder(
      dividingBy: (0..<places).reduce(UInt64(1)) { power, _ in power * 10 })
    return value <= UInt64.max >> 1 ? (value, rest == 0) : nil
  }
}

/// A number of bytes: `512MiB`, `80G`, `960GB`.
public struct ByteCount: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The number of bytes.
  public let bytes: UInt64

  /// Takes a number of bytes.
  public init(bytes: UInt64) { self.bytes = bytes }

  private static let units: [(suffix: String, shift: UInt64)] = [
    ("TiB", 40), ("GiB", 30), ("MiB", 20), ("KiB", 10), ("B", 0),
  ]
  private static let powers: [Character: UInt64] = ["k": 1, "m": 2, "g": 3, "t": 4]

  /// Reads a number and its unit, in capitals or not. `G` is GiB, as for lsblk, LVM and systemd; `GB` is 1000³ bytes,
  /// as on a disk's label. What is no whole number of binary units is rounded down to 4 MiB, LVM's extent.
  public init?(_ text: String) {
    guard let measure = Measure(text[...]) else { return nil }
    let unit = measure.unit.lowercased()
    let power = unit.first.flatMap { Self.powers[$0] } ?? 0
    let isDecimal = power > 0 && unit.utf8.count == 2 && unit.hasSuffix("b")
    guard unit == "b" || (power > 0 && (unit.utf8.count == 1 || isDecimal || unit.dropFirst() == "ib")) else {
      return nil
    }
    let factor: UInt64 =
      isDecimal ? (0..<power).reduce(1) { product, _ in product * 1000 } : 1 << (10 * power)
    guard let (value, isExact) = measure.times(factor) else { return nil }
    let extent: UInt64 = 4 << 20
    bytes = (isDecimal || !isExact) && value > extent ? value - value % extent : value
  }

  /// Reads a size of memory, which is made in binary units whatever its label says: `8GB` is 8GiB.
  public static func memory(_ text: String) -> ByteCount? {
    let hasLabelUnit = ["kb", "mb", "gb", "tb"].contains { text.lowercased().hasSuffix($0) }
    return ByteCount(hasLabelUnit ? text.dropLast() + "iB" : text)
  }

  /// The largest suffix that leaves a whole number.
  public var description: String {
    for (suffix, shift) in Self.units where bytes != 0 && bytes & (1 << shift - 1) == 0 {
      return "\(bytes >> shift)\(suffix)"
    }
    return "\(bytes)B"
  }

  public static func < (left: ByteCount, right: ByteCount) -> Bool { left.bytes < right.bytes }
}

/// A span of time in whole milliseconds, written as systemd.time(7) does: `90s`, `1min 30s`.
public struct TimeSpan: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The number of milliseconds.
  public let milliseconds: Int

  /// Takes a number of seconds.
  public static func seconds(_ seconds: Int) -> TimeSpan { TimeSpan(milliseconds: seconds * 1000) }

  /// Takes a number of milliseconds.
  public init(milliseconds: Int) { self.milliseconds = milliseconds }

  private static let units: [(names: [String], factor: UInt64)] = [
    (["ms", "msec"], 1), (["s", "sec", "second", "seconds"], 1000),
    (["m", "min", "minute", "minutes"], 60_000), (["h", "hr", "hour", "hours"], 3_600_000),
    (["d", "day", "days"], 86_400_000), (["w", "week", "weeks"], 604_800_000),
  ]

  /// Reads numbers with a unit each, and adds them up.
  public init?(_ text: String) {
    var sum = 0
    var rest = text[...]
    repeat {
      let number = rest.prefix { !$0.isLetter }
      let end = rest[number.endIndex...].firstIndex { !$0.isLetter } ?? rest.endIndex
      guard let measure = Measure(rest[..<end]),
        let unit = Self.units.first(where: { $0.names.contains(measure.unit) }),
        let (value, isExact) = measure.times(unit.factor), isExact, value < 1 << 60, sum < 1 << 60
      else { return nil }
      sum += Int(value)
      rest = rest[end...]
      if rest.first == " " { rest = rest.dropFirst() }
    } while !rest.isEmpty
    guard text.last != " " else { return nil }
    milliseconds = sum
  }

  /// Seconds where they are whole, else milliseconds.
  public var description: String {
    milliseconds % 1000 == 0 ? "\(milliseconds / 1000)s" : "\(milliseconds)ms"
  }

  public static func < (left: TimeSpan, right: TimeSpan) -> Bool {
    left.milliseconds < right.milliseconds
  }
}

/// Permission bits, written in octal: `0600` or `600`. No set-id or sticky bits.
public struct FileMode: Hashable, Sendable, CustomStringConvertible {
  /// The nine bits.
  public let bits: UInt16

  /// Takes nine bits.
  public init(_ bits: UInt16) { self.bits = bits & 0o777 }

  /// Reads three octal digits, with `0` or `0o` before them or not. Without it, no class may do more than the one
  /// before: `420` is 0644 in decimal, which JSON has no other way to write.
  public init?(_ text: String) {
    let digits = text.suffix(3)
    let prefix = text.dropLast(3)
    guard digits.utf8.count == 3, let bits = UInt16(digits, radix: 8), digits.allSatisfy(\.isHexDigit) else {
      return nil
    }
    let (owner, group, other) = (bits >> 6, bits >> 3 & 7, bits & 7)
    let isOrdered = group & ~owner == 0 && other & ~group == 0
    guard prefix == "0" || prefix == "0o" || (prefix.isEmpty && isOrdered) else { return nil }
    self.bits = bits
  }

  /// Four octal digits.
  public var description: String {
    let digits = String(bits, radix: 8)
    return String(repeating: "0", count: 4 - digits.utf8.count) + digits
  }
}

/// An absolute path on the node: no `.`, `..`, empty part, control character or trailing slash;
/// ASCII only; at most 1024 bytes.
public struct TargetPath: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The path as written.
  public let description: String

  /// Checks and takes a path; `nil` when it does not follow the grammar.
  public init?(_ text: String) {
    guard text.utf8.first == 47, text.utf8.count <= 1024, Self.isClean(text.dropFirst()) else {
      return nil
    }
    description = text
  }

  /// The root directory: the one path that ends in a slash.
  public static let root = TargetPath(unchecked: "/")

  private init(unchecked text: String) { description = text }

  static func isClean(_ relative: Substring) -> Bool {
    // By bytes, and without making the parts: a fleet has tens of thousands of paths.
    var length = 0
    var dots = 0
    for byte in relative.utf8 {
      guard (33...126).contains(byte) else { return false }
      if byte == UInt8(ascii: "/") {
        guard isPart(length, dots: dots) else { return false }
        (length, dots) = (0, 0)
      } else {
        length += 1
        dots += byte == UInt8(ascii: ".") ? 1 : 0
      }
    }
    return isPart(length, dots: dots)
  }

  /// Whether a part of a path names something: it is neither empty nor `.` or `..`.
  private static func isPart(_ length: Int, dots: Int) -> Bool { length > 2 || length > dots }

  /// The path below the root, without the leading slash: its place in a tree of target files.
  public var relative: String { String(decoding: description.utf8.dropFirst(), as: UTF8.self) }

  /// The path of `name` below this one; `nil` when the result is none.
  public func appending(_ name: String) -> TargetPath? { TargetPath(description + "/" + name) }

  /// The path of a program's file below this directory. No unit names such a file, so it may have spaces and any letters.
  public func holding(_ name: String) -> TargetPath? {
    let text = (self == .root ? "" : description) + "/" + name
    let isPrintable = text.unicodeScalars.allSatisfy {
      !($0.value < 32 || (127...159).contains($0.value) || $0.value == 0xfffd)
    }
    let plain = String(decoding: text.utf8.map { $0 == 32 || $0 > 127 ? 95 : $0 }, as: UTF8.self)
    return isPrintable && TargetPath(plain) != nil ? TargetPath(unchecked: text) : nil
  }

  /// The directory that holds it; `nil` for a path directly below the root.
  public var parent: TargetPath? {
    guard let slash = description.lastIndex(of: "/"), slash > description.startIndex else { return nil }
    return TargetPath(String(description[..<slash]))
  }

  /// The last part.
  public var lastComponent: String {
    String(description[description.index(after: description.lastIndex(of: "/") ?? description.startIndex)...])
  }

  public static func < (left: TargetPath, right: TargetPath) -> Bool {
    left.description < right.description
  }
}
