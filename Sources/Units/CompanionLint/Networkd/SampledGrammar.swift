internal import SystemdUnits

/// What a key of networkd takes, as samples have shown. A value that is like none of the samples, such as
/// `192.0.2.1:53`, passes.
struct SampledGrammar: Sendable {
  /// The kinds of sample in scripts/tables/value_samples.py.
  enum Shape: String, Sendable {
    case word, boolean, negative, ipv4, ipv6, ipv4Prefix, ipv6Prefix, mac, time, size
    case brokenAddress, brokenPrefix, brokenMAC
    /// A number with any unit.
    case quantity
    /// Lists, a value with `# …` behind it, and several words that are one value.
    case spaces, commas, comment, phrase
    case empty, variable, percent, fraction, path
    /// A word of 16 letters, which is too long for the name of an interface.
    case longWord
    /// A value in quotes, behind a quote that does not end, and before `%Q`.
    case quoted, unclosed, specifier
    /// The program replaces specifiers in the value.
    case expands
    /// The program knows the key, and does not read its value.
    case ignored
  }

  /// A part of a value that the program drops.
  struct Flaw {
    let part: Substring
    /// Set where the form of the value says more than what the key takes.
    var help: String?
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
        // A version that was not asked has the ranges of both neighbours.
        let last: Int = ends.count > 1 ? ends[1] : .max
        numbers = min(first, numbers?.lowerBound ?? first)...max(last, numbers?.upperBound ?? last)
      }
    }
  }

  /// Free text, or a key that systemd no longer reads.
  var takesAnything: Bool { shapes.isSuperset(of: [.word, .quantity, .brokenPrefix, .mac, .comment]) }

  /// `nil` if the program takes the value, or no sample shows that it does not.
  func flaw(in value: String) -> Flaw? {
    if !value.isEmpty, let part = wrongPart(of: value) { return Flaw(part: part) }
    return slip(in: value).map { Flaw(part: $0.part, help: $0.help) }
  }

  /// What people carry over from shells and from other formats.
  private func slip(in value: String) -> (part: Substring, help: String?)? {
    guard let first = value.first else {
      return shapes.contains(.empty) ? nil : (value[...], "set a value, or remove the line")
    }
    if takesAnything || words.contains(value) { return nil }
    // Before a port, a key that takes a host name takes any text.
    if shapes.contains(.brokenMAC), value.contains(":") { return nil }
    let isText: Bool = !shapes.isDisjoint(with: [.word, .path])
    if first == "\"" || first == "'" || value.last == "\"" && (!isText || !shapes.contains(.quantity)) {
      let isClosed: Bool = value.count { $0 == "\"" || $0 == "'" }.isMultiple(of: 2)
      return shapes.contains(isClosed ? .quoted : .unclosed) ? nil : (value[...], "remove the quotes")
    }
    // Without a sample that it takes, a key has a form of its own, such as `1:string:a b`.
    guard
      !words.isEmpty || numbers != nil || !shapes.isDisjoint(with: [.word, .ipv4, .ipv6, .ipv6Prefix, .mac])
    else {
      return value.contains(" ")
        ? nil : slip(inItem: value[...], isKnown: false).map { (value[...], $0.help) }
    }
    if shapes.contains(.time), !shapes.contains(.word), ValueReading.seconds(value) != nil { return nil }
    let items: [Substring] = value.split { $0 == " " || $0 == "\t" }.prefix { !$0.hasPrefix("#") }
    if items.count > 1, !shapes.contains(.spaces), !(shapes.contains(.commas) && value.contains(",")) {
      if !shapes.contains(.phrase) {
        return (value[...], shapes.contains(.word) ? "write one name on each line" : nil)
      }
      // A size may have several parts, and a route its weight.
      let hasNumbers: Bool = items.allSatisfy {
        $0.first?.isNumber == true || $0.count == 1 && "BKMGTPE".contains($0)
      }
      return shapes.contains(.size) && !shapes.contains(.word) && !hasNumbers ? (value[...], nil) : nil
    }
    for item in shapes.contains(.commas) ? items.flatMap({ $0.split(separator: ",") }) : items {
      if let found = slip(inItem: item, isKnown: true) { return (item, found.help) }
    }
    return nil
  }

  private struct Slip { var help: String? }

  /// - Parameter isKnown: Whether the key takes any sample.
  private func slip(inItem item: Substring, isKnown: Bool) -> Slip? {
    func unless(_ isTaken: Bool, _ help: String? = nil) -> Slip? { isTaken ? nil : Slip(help: help) }
    if words.contains(String(item))
      || shapes.contains(.boolean) && !item.isDigits && ValueReading.boolean(String(item)) != nil
    {
      return nil
    }
    let isText: Bool = !shapes.isDisjoint(with: [.word, .path])
    if item.hasPrefix("$") || item.contains("$") && !isText && !shapes.contains(.specifier) {
      return unless(shapes.contains(.variable), "write the value itself: variables are not replaced here")
    }
    let isNumber: (Substring) -> Bool = {
      $0.split(separator: ".", maxSplits: 1).allSatisfy(\.isDigits) && !$0.isEmpty
    }
    if item.hasSuffix("%"), isNumber(item.dropLast()) { return unless(shapes.contains(.percent)) }
    if item.contains("%") {
      // In `192.0.2.1%eth0` and `[fe80::1%eth0]:53` it precedes an interface.
      let isInside: Bool = isText || !item.hasPrefix("%") && !item.hasSuffix("%")
      return unless(
        shapes.contains(.expands) || shapes.contains(.specifier) && isInside || item.contains("["),
        "write the value itself: specifiers are not replaced here")
    }
    if item.contains("."), isNumber(item) { return unless(shapes.contains(.fraction)) }
    if item.hasPrefix("/") { return unless(shapes.contains(.path) || item.contains(":")) }
    guard isKnown else { return nil }
    if shapes.isSuperset(of: [.word, .negative]) {
      // A name, most often of an interface.
      if item.utf8.count > 15, !shapes.contains(.longWord) {
        return Slip(help: "use a name of at most 15 characters")
      }
      let hasSlash: Bool = item.contains("/") && shapes.isDisjoint(with: [.path, .ipv4Prefix])
      return unless(
        !hasSlash && !(item.isDigits && numbers == nil),
        "write a name without a slash, and not only of digits")
    }
    return isText ? nil : slip(inFormOf: item)
  }

  /// For a key that takes only its own words, numbers and addresses. Forms that are made of those have a colon or an `@`,
  /// and words that no sample found start with a digit or `_`.
  private func slip(inFormOf item: Substring) -> Slip? {
    let parts: [Substring] = item.split(separator: "/", omittingEmptySubsequences: false)
    if parts.count == 2, AddressText.bits(of: parts[0]) != nil, !parts[1].isDigits,
      !shapes.contains(.brokenPrefix)
    {
      return Slip(
        help: shapes.isDisjoint(with: [.ipv4Prefix, .ipv6Prefix])
          ? nil : "write the length of the prefix, as in /24")
    }
    if item.contains(":") {
      // A host name may precede a port.
      let isPlain: Bool =
        words.isEmpty && !shapes.isDisjoint(with: [.ipv6, .mac]) && !shapes.contains(.brokenMAC)
      return isPlain && !item.contains(where: "#@[".contains)
        && item.contains { $0.isLetter && !$0.isHexDigit } ? Slip() : nil
    }
    if parts[0].allSatisfy({ $0.isNumber || $0 == "." }), parts[0].count(where: { $0 == "." }) > 1 {
      let isMAC: Bool = parts[0].split(separator: ".").allSatisfy { $0.count == 4 }
      return AddressText.bits(of: parts[0]) != nil || isMAC
        || shapes.contains(.brokenAddress) && !shapes.contains(.mac)
        ? nil : Slip()
    }
    if item.isDigits {
      return numbers?.upperBound ?? 0 > 1 || Int(item).map({ numbers?.contains($0) }) == true ? nil : Slip()
    }
    let mayBeHexadecimal: Bool =
      (numbers?.upperBound ?? 0 > 1 || shapes.contains(.mac))
      && item.allSatisfy { $0.isHexDigit || "-.".contains($0) }
    guard let first = item.first, !first.isNumber, !"_-+".contains(first), !item.contains("@"),
      !mayBeHexadecimal
    else { return nil }
    return Slip()
  }

  private func wrongPart(of value: String) -> Substring? {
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

  /// The words that a person may choose from.
  var choices: [String] {
    (shapes.contains(.boolean) && !shapes.contains(.word) ? ["yes", "no"] : []) + words
  }
}
