extension VariableReference {
  /// Returns whether a value seems to be meant for a shell, because it has a variable in capitals, a command or `~/`.
  public static func seemsToExpectExpansion(_ value: Substring) -> Bool {
    if value.hasPrefix("~/") || value.contains(":~/") || value.contains("$(") { return true }
    if value.utf8.count > 2, value.hasPrefix("`"), value.hasSuffix("`") { return true }
    var rest = value.utf8[...]
    while let dollar = rest.firstIndex(of: UInt8(ascii: "$")) {
      let isEscaped =
        dollar > value.utf8.startIndex && [0x5c, 0x24].contains(value.utf8[value.utf8.index(before: dollar)])
      rest = rest[rest.index(after: dollar)...]
      if rest.first == UInt8(ascii: "{") { rest = rest.dropFirst() }
      let name = rest.prefix { (0x41...0x5a).contains($0) || (0x30...0x39).contains($0) || $0 == 0x5f }
      if !isEscaped, name.count > 1, VariableReference.isName(name) { return true }
    }
    return false
  }
}
