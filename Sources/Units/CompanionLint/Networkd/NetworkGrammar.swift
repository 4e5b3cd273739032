internal import SystemdUnits
internal import UnitLint

/// What a key of networkd takes, as samples have shown. A value that is like none of the samples, such as
/// `192.0.2.1:53`, passes.
struct NetworkGrammar: Sendable {
  /// The kinds of sample in scripts/generate-network-keys.
  enum Shape: String, Sendable {
    case word, boolean, negative, ipv4, ipv6, ipv4Prefix, ipv6Prefix, mac, time, size
    case brokenAddress, brokenPrefix, brokenMAC
    /// A number with any unit.
    case quantity
    /// Lists, a value with `# …` behind it, and several words that are one value.
    case spaces, commas, comment, phrase
  }

  private(set) var shapes: Set<Shape> = []
  private(set) var numbers: ClosedRange<Int>?
  private(set) var words: [String] = []

  init(_ row: ArraySlice<String>) {
    for word in row {
      if word.hasPrefix("=") {
        words.append(String(word.dropFirst()))
      } else if let shape = Shape(rawValue: word) {
        shapes.insert(shape)
      } else if case let ends = word.split(separator: ".").compactMap({ Int($0) }), let first = ends.first {
        numbers = first...(ends.count > 1 ? ends[1] : .max)
      }
    }
  }

  /// Free text, or a key that systemd no longer reads.
  var takesAnything: Bool { shapes.isSuperset(of: [.word, .quantity, .brokenPrefix, .mac, .comment]) }

  /// The part of a value that the program drops; `nil` if there is none, or no sample shows it.
  func wrongPart(of value: String) -> Substring? {
    if takesAnything || shapes.contains(.time) && ValueReading.seconds(value) != nil { return nil }
    var parts: [Substring] = value.split { $0 == " " || $0 == "\t" }
    if let comment = parts.dropFirst().firstIndex(where: { $0.hasPrefix("#") }) {
      guard shapes.contains(.comment) else { return value[parts[comment].startIndex...] }
      parts.removeSubrange(comment...)
    }
    if parts.count == 2, parts[0].isDigits, parts[1].allSatisfy(\.isLetter),
      !shapes.isDisjoint(with: [.time, .size])
    {
      return takes(parts[0] + parts[1]) == false ? value[...] : nil
    }
    let items: [Substring] = parts.flatMap { $0.split(separator: ",") }
    let hasCommas: Bool = parts.contains { $0.contains(",") }
    let hasSpaces: Bool = parts.count > 1 && !(hasCommas && shapes.contains(.commas))
    if hasSpaces, shapes.contains(.phrase) { return nil }
    if hasCommas && !shapes.contains(.commas) || hasSpaces && !shapes.contains(.spaces) {
      return items.allSatisfy { takes($0) != nil } ? value[...] : nil
    }
    return items.first { takes($0) == false }
  }

  /// `nil` for what is like no sample.
  private func takes(_ item: Substring) -> Bool? {
    if words.contains(String(item)) { return true }
    if shapes.contains(.boolean), ValueReading.boolean(String(item)) != nil, !item.isDigits { return true }
    // Longer ones are keys, and a zero in front makes it octal or hexadecimal.
    if item.isDigits {
      return item.count > 12 || item.count > 1 && item.hasPrefix("0")
        ? nil : Int(item).map { numbers?.contains($0) == true }
    }
    if item.hasPrefix("-") { return item.dropFirst().isDigits ? shapes.contains(.negative) : nil }
    if let shape = Self.shape(ofAddress: item) {
      // 512:1024:2048 is three metrics.
      let isOfAddresses: Bool = !shapes.isDisjoint(with: [.ipv4, .ipv6, .ipv4Prefix, .ipv6Prefix])
      return shape == .brokenAddress && !isOfAddresses ? nil : shapes.contains(shape)
    }
    if item.hasPrefix("0x") || item.allSatisfy({ $0.isHexDigit || $0 == "-" }) { return nil }
    let unit: Substring = item.drop { $0.isNumber || $0 == "." }
    if unit.count == item.count {
      let isWord: Bool = item.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "_+-".contains($0)) }
      return isWord && item.first?.isLetter == true ? shapes.contains(.word) : nil
    }
    guard !unit.isEmpty, unit.allSatisfy(\.isLetter) else { return nil }
    return shapes.contains(.quantity) || shapes.contains(.time) && ValueReading.seconds(String(item)) != nil
      || shapes.contains(.size) && ["B", "K", "M", "G", "T", "P", "E"].contains(unit)
  }

  private static func shape(ofAddress item: Substring) -> Shape? {
    let parts: [Substring] = item.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.count <= 2, parts.dropFirst().allSatisfy(\.isDigits) else { return nil }
    if let bits = AddressText.bits(of: parts[0]) {
      guard parts.count == 2 else { return bits == 32 ? .ipv4 : .ipv6 }
      return Int(parts[1]).map { $0 <= bits } != true ? .brokenPrefix : bits == 32 ? .ipv4Prefix : .ipv6Prefix
    }
    let dotted: [Substring] = parts[0].split(separator: ".", omittingEmptySubsequences: false)
    // 0011.2233.4455 is a hardware address.
    if dotted.count > 2, dotted.allSatisfy(\.isDigits) {
      return dotted.allSatisfy { $0.count == 4 } ? nil : .brokenAddress
    }
    let groups: [Substring] = parts[0].split(separator: ":", omittingEmptySubsequences: false)
    guard groups.count > 2, groups.allSatisfy({ $0.allSatisfy(\.isHexDigit) }) else { return nil }
    guard groups.allSatisfy({ (1...2).contains($0.count) }) else { return .brokenAddress }
    return groups.count == 6 ? .mac : groups.count == 5 || groups.count == 7 ? .brokenMAC : nil
  }

  /// What to write instead.
  var help: String {
    let names: [(Shape, String)] = [
      (.boolean, "yes, no"), (.word, "a name"), (.ipv4, "an IPv4 address"), (.ipv6, "an IPv6 address"),
      (.ipv4Prefix, "one like 192.0.2.1/24"), (.ipv6Prefix, "one like 2001:db8::1/64"),
      (.mac, "a MAC address"),
      (.time, "a time span"), (.size, "a size such as 64K"),
    ]
    var choices: [String] = names.filter { shapes.contains($0.0) }.map(\.1) + words.prefix(12)
    // The samples do not show the exact limits.
    if let numbers, numbers.upperBound > 1 { choices.append("a number within the key's limits") }
    guard let last = choices.popLast() else { return "write it as the manual page shows" }
    let list: String =
      shapes.contains(.commas)
      ? "; separate several by commas" : shapes.contains(.spaces) ? "; separate several by spaces" : ""
    return "write " + (choices.isEmpty ? "" : choices.joined(separator: ", ") + " or ") + last + list
  }
}
