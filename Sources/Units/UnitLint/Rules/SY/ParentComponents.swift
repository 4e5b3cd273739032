import Diagnostics
import SystemdUnits
import UnitGraphs

/// SY049 finds `..` in the paths that systemd requires to be normalised.
enum ParentComponents {
  static let rule: Rule = .init(
    "SY049", "parent-in-path", .error,
    finds: "An absolute path with `..` in a setting other than a command.",
    why:
      "systemd ignores the path. If it is the service's working or root directory, systemd refuses the unit.",
    example: "[Service]\nExecStart=/bin/true\nReadWritePaths=/srv/app/../data",
    instead: "[Service]\nExecStart=/bin/true\nReadWritePaths=/srv/data")

  static let unitRule: UnitRule = .init(
    rule, traits: [.judgesValue],
    .values(of: [.path, .file, .input, .output, .condition, .paths, .bindPaths, .listen, .other]) {
      item, report in
      let setting = item.setting
      guard hasConsecutiveDots(setting.value) else { return }
      for path in paths(in: setting) where hasParentComponent(path.text) {
        report.add(
          item.atValue(
            rule, "systemd does not accept '..' in \(setting.name)=", path.range,
            help: "write the path without '..'"))
      }
    })

  /// The directives with one path that their kind does not identify.
  private static let singlePathDirectives: Set<String> = [
    "IPEgressFilterPath", "IPIngressFilterPath", "ListenFIFO", "ListenMessageQueue", "ListenSpecial",
    "ListenUSBFunction", "LoadCredential", "LoadCredentialEncrypted", "PIDFile", "WorkingDirectory",
  ]

  /// The directives with a list of paths that their kind does not identify.
  private static let pathListDirectives: Set<String> = [
    "ExtensionImages", "MountImages", "Symlinks", "TemporaryFileSystem",
  ]

  /// Returns the parts of a setting's value that systemd checks as paths, each with its range of bytes.
  private static func paths(in setting: UnitSetting) -> [(text: String, range: Range<Int>)] {
    if setting.kind == .paths || setting.kind == .bindPaths || pathListDirectives.contains(setting.name) {
      return UnitWords.split(setting.value, .paths).words.map { ($0.text, $0.range) }
    }
    return hasSinglePath(setting) ? [(setting.value, 0..<setting.value.utf8.count)] : []
  }

  /// Returns whether systemd checks a setting's whole value as one path.
  private static func hasSinglePath(_ setting: UnitSetting) -> Bool {
    switch setting.kind {
    case .path, .file, .input, .output:
      // The source of a mount is passed to mount(8) as it is.
      setting.name != "What" || setting.section != .mount
    case .condition: setting.directive.flatMap(DirectiveSyntax.of)?.isPathCondition == true
    default: singlePathDirectives.contains(setting.name)
    }
  }

  /// Returns whether the text contains `..`. This runs for most settings, so it avoids the slow generic search.
  private static func hasConsecutiveDots(_ text: String) -> Bool {
    let dot = UInt8(ascii: ".")
    var previous: UInt8 = 0
    return text.utf8.contains { byte in
      defer { previous = byte }
      return byte == dot && previous == dot
    }
  }

  /// Returns whether a text such as `-/srv/a:/srv/b` has an absolute path with `..`. SY015 reports relative paths.
  private static func hasParentComponent(_ text: String) -> Bool {
    text.split(separator: ":").contains { field in
      let path = field.drop { "-+|!".contains($0) }
      return (path.hasPrefix("/") || path.hasPrefix("%")) && path.split(separator: "/").contains("..")
    }
  }
}
