/// What the installer reads of a unit file: who wants it.
public enum UnitText {
  /// Most bytes of a unit file.
  public static let limit = 1 << 20

  /// The variables that systemd sets for a service's commands (systemd.exec(5)).
  public static let systemVariables: [String] = [
    "CACHE_DIRECTORY", "CONFIGURATION_DIRECTORY", "CREDENTIALS_DIRECTORY", "HOME", "INVOCATION_ID", "LANG",
    "LOGNAME", "LOGS_DIRECTORY", "MAINPID", "NOTIFY_SOCKET", "PATH", "PIDFILE", "RUNTIME_DIRECTORY", "SHELL",
    "STATE_DIRECTORY", "USER",
  ]

  /// Whether a path is a unit file itself, and no drop-in.
  public static func isUnit(_ path: String) -> Bool {
    path.hasPrefix(ReleaseChange.unitFolder)
      && !path.dropFirst(ReleaseChange.unitFolder.utf8.count).utf8.contains(UInt8(ascii: "/"))
  }

  /// The links that enabling a manifest's units makes (systemctl(1), enable).
  public static func enabled(
    _ manifest: BundleManifest, _ texts: [String: [UInt8]], beside others: [String: String] = [:]
  ) -> [String: String] {
    var links: [String: String] = others
    for unit in manifest.units where unit.isEnabled {
      let path = ReleaseChange.unitFolder + unit.name
      guard let text = texts[path] else { continue }
      for (key, folder) in [("WantedBy", ".wants/"), ("RequiredBy", ".requires/")] {
        for parent in values(of: key, in: text) where isName(parent) {
          for name in unit.startedNames {
            links[ReleaseChange.unitFolder + parent + folder + name] = "/" + path
          }
        }
      }
    }
    return links
  }

  /// Whether a unit is the one of a service's name, or runs it as an instance.
  public static func runs(_ unit: BundleManifest.Unit, as name: String) -> Bool {
    unit.name == name || unit.startedNames.contains(name) || unit.name == name.dropLast(8) + "@.service"
  }

  /// Whether a text can be a unit's name: letters, digits and what systemd.unit(5) allows besides, not first a hyphen.
  public static func isName(_ text: String) -> Bool {
    guard (1...255).contains(text.utf8.count), text.utf8.first != 45, text.utf8.contains(46) else {
      return false
    }
    return text.utf8.allSatisfy { byte in
      switch byte {
      case 48...58, 64...90, 97...122, 45, 46, 95, 92: true
      default: false
      }
    }
  }

  public static func hasDynamicUser(_ text: [UInt8]) -> Bool {
    ["yes", "true", "on", "1"].contains(assignments(text).last { $0.key == "DynamicUser" }?.value ?? "")
  }

  /// The words of an assignment, wherever it is.
  public static func values(of key: String, in text: [UInt8]) -> [String] {
    var found: [String] = []
    for line in assignments(text) where line.key == key {
      found += line.value.utf8.split(separator: 32).map { String(decoding: Array($0), as: UTF8.self) }
    }
    return found
  }

  /// Splits a value at spaces, and removes the quotation marks. Only `\"` and `\\` are unescaped.
  public static func words(of value: String) -> [String] {
    var words: [String] = []
    var word: [UInt8] = []
    var quote: UInt8?
    var rest = (Array(value.utf8) + [32])[...]
    while let byte = rest.popFirst() {
      if byte == 92, rest.first == 34 || rest.first == 92 {
        word.append(rest.removeFirst())
      } else if byte == quote {
        quote = nil
      } else if quote == nil, byte == 34 || byte == 39 {
        quote = byte
      } else if quote != nil || (byte != 32 && byte != 9) {
        word.append(byte)
      } else if !word.isEmpty {
        words.append(String(decoding: word, as: UTF8.self))
        word = []
      }
    }
    return words
  }

  /// Returns the paths in `ReadWritePaths=`, including the optional ones.
  public static func writablePaths(in text: [UInt8]) -> [String] {
    assignments(text).filter { $0.key == "ReadWritePaths" }.flatMap { words(of: $0.value) }
      .map { $0.hasPrefix("-") ? String($0.dropFirst()) : $0 }
  }

  /// Returns whether a unit starts containers that keep running when it stops.
  public static func leavesContainersRunning(_ text: [UInt8]) -> Bool {
    values(of: "KillMode", in: text).last == "process" && values(of: "Delegate", in: text).last == "yes"
  }

  /// `KEY=VALUE` lines, continued ones joined; comments and headers left out.
  public static func assignments(_ text: [UInt8]) -> [(key: String, value: String)] {
    var found: [(key: String, value: String)] = []
    var held: [UInt8] = []
    for line in text.split(separator: 10, omittingEmptySubsequences: false) {
      if held.isEmpty, line.first == 35 || line.first == 59 { continue }
      if line.last == 92 {
        held += line.dropLast() + [32]
        continue
      }
      held += line
      if let equals = held.firstIndex(of: 61), held.first != 91 {
        found.append(
          (
            key: String(decoding: trimmed(held[..<equals]), as: UTF8.self),
            value: String(decoding: trimmed(held[(equals + 1)...]), as: UTF8.self)
          ))
      }
      held = []
    }
    return found
  }

  private static func trimmed(_ bytes: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
    var bytes = bytes.drop { $0 == 32 || $0 == 9 }
    while let last = bytes.last, last == 32 || last == 9 || last == 13 { bytes = bytes.dropLast() }
    return bytes
  }
}
