/// The text form of POSIX access control lists, as described in acl(5).
enum AccessControlList {
  /// Returns whether any version of systemd-tmpfiles reads the text, provided that its users and groups exist.
  static func isWellFormed(_ text: String) -> Bool {
    let entries = String(text.prefix { $0 != "#" }).replacing(" :", with: ":")
      .split { $0 == "," || $0.isWhitespace }
    return !entries.isEmpty && entries.allSatisfy(isEntry)
  }

  private static func isEntry(_ entry: Substring) -> Bool {
    var fields = entry.split(separator: ":", omittingEmptySubsequences: false)[...]
    if fields.first == "d" || fields.first == "default" { fields.removeFirst() }
    guard let tag = fields.popFirst(), let permissions = fields.popLast(), arePermissions(permissions) else {
      return false
    }
    switch tag {
    case "u", "user", "g", "group": return fields.count == 1
    case "m", "mask", "o", "other": return fields.isEmpty || fields == [""]
    default: return false
    }
  }

  private static func arePermissions(_ text: Substring) -> Bool {
    let letters = text.filter { $0 != "-" }
    return (1...3).contains(text.count) && letters.allSatisfy("rwxX".contains)
      && Set(letters.lowercased()).count == letters.count
  }
}
