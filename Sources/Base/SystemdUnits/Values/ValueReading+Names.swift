internal import Diagnostics

extension ValueReading {
  /// Returns whether a text is a signal's number, or its name with or without `SIG` (signal(7)).
  static func isSignal(_ text: Substring) -> Bool {
    if let number = integer(text) { return (1...64).contains(number) }
    let name = text.hasPrefix("SIG") ? text.dropFirst(3) : text
    guard name.hasPrefix("RTMIN+") || name.hasPrefix("RTMAX-") else {
      return KnownNames.signals.contains(name)
    }
    let offset = name.dropFirst(6)
    return offset.utf8.first?.isDigit == true && isInteger(offset, in: 0...30)
  }

  /// Returns whether a text is the name or the number of a user or group.
  static func isAccount(_ text: Substring) -> Bool {
    if text.isDigits {
      // Two numbers mean "no account", and a leading zero would be ambiguous.
      guard let number = UInt32(text), number != .max, number != UInt16.max else { return false }
      return number == 0 ? text == "0" : text.first != "0"
    }
    let isNegativeNumber = text.first == "-" && text.dropFirst().utf8.allSatisfy(\.isDigit)
    return !isNegativeNumber && isFileName(text)
      && !text.utf8.contains { $0 == UInt8(ascii: ":") || $0 < 0x20 }
  }

  /// Returns whether a text is a valid name on a bus, as the D-Bus specification defines it.
  static func isBusName(_ text: Substring) -> Bool {
    let isUnique = text.first == ":"
    let parts = text.dropFirst(isUnique ? 1 : 0).fields(separatedBy: ".")
    guard text.utf8.count <= 255, parts.count > 1 else { return false }
    return parts.allSatisfy { part in
      guard let first = part.utf8.first else { return false }
      return (isUnique || !first.isDigit) && part.isAlphanumeric(or: "-_")
    }
  }

  /// Returns whether a network interface can have a name.
  static func isInterfaceName(_ text: Substring, maximumLength: Int) -> Bool {
    guard isFileName(text), text.utf8.count <= maximumLength, text != "all", text != "default" else {
      return false
    }
    let isIndex = text.isDigits || isInteger(text, in: 1...Int128(Int32.max))
    return !isIndex && text.utf8.allSatisfy { $0.isPrintable && !" :%".utf8.contains($0) }
  }

  /// Returns whether a text can name a file descriptor that is passed to a service.
  static func isDescriptorName(_ text: Substring) -> Bool {
    text.utf8.count <= 255 && text.utf8.allSatisfy { $0.isPrintable && $0 != UInt8(ascii: ":") }
  }

  /// Returns whether a text can name a credential, which is both a file and a file descriptor.
  static func isCredentialName(_ text: Substring) -> Bool { isFileName(text) && isDescriptorName(text) }

  /// Returns whether a text can name a namespace of the journal, which becomes part of a unit's name.
  static func isLogNamespace(_ text: Substring) -> Bool {
    isFileName(text) && text.utf8.count <= 222 && text.isAlphanumeric(or: "-_.:@")
  }

  /// Returns whether a text is `NAME=value` with a name that a client may write to the journal.
  static func isJournalField(_ text: Substring) -> Bool {
    let (name, value) = text.splitOnce(at: "=")
    return value != nil && name.utf8.count <= 64 && name.utf8.first?.isLetter == true
      && name.isAlphanumeric(or: "_") && !name.contains(where: \.isLowercase)
  }

  /// Returns whether a text is a host name of letters, digits, hyphens and dots.
  static func isHostName(_ text: Substring) -> Bool {
    text.utf8.count <= 64 && text.isAlphanumeric(or: "-.") && !text.fields(separatedBy: ".").contains("")
  }

  /// Returns whether a text can name an entry of a directory.
  static func isFileName(_ text: Substring) -> Bool {
    !text.isEmpty && text != "." && text != ".." && !text.utf8.contains(UInt8(ascii: "/"))
  }
}
