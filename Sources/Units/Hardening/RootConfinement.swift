internal import Diagnostics
public import SystemdUnits

/// The lines that keep a sandboxed service with root's access to files from changing the host's units, or commanding systemd.
///
/// `ProtectSystem=strict` leaves /run writable, and systemd obeys every process of root that reaches one of its sockets.
public enum RootConfinement {
  /// One item of a list in the sandbox.
  public struct Item: Sendable {
    public let directive: String
    /// The path, as an exception names it.
    public let path: String
    /// The word in the unit.
    let text: String
  }

  /// The items that take something away, from the mildest to lift to the most drastic.
  ///
  /// An empty directory hides systemd's sockets. A mount on each socket would be gone once systemd has made it anew, as
  /// after an upgrade.
  public static let restrictions: [Item] = [
    Item(directive: "ReadOnlyPaths", path: "/run", text: "/run"),
    Item(directive: "InaccessiblePaths", path: "/run/dbus", text: "-/run/dbus"),
    Item(directive: "InaccessiblePaths", path: "/run/initctl", text: "-/run/initctl"),
    Item(directive: "TemporaryFileSystem", path: "/run/systemd", text: "/run/systemd:ro"),
  ]

  /// What programs need below /run/systemd to log, to report readiness, to resolve names and to detect systemd.
  static let openings: [Item] = ["journal", "notify", "resolve", "system", "userdb"].map {
    Item(directive: "BindReadOnlyPaths", path: "/run/systemd/" + $0, text: "-/run/systemd/" + $0)
  }

  /// Adds the items that some lines lack, except to the directives that the profile replaces on purpose.
  static func confine(_ lines: inout SandboxLines, sparing replacedDirectives: Set<String> = []) {
    let hidesSystemd = !replacedDirectives.contains("TemporaryFileSystem")
    let missing = (restrictions + (hidesSystemd ? openings : [])).filter { item in
      let present = lines.values(of: item.directive).flatMap { ListItem.items(in: $0, of: item.directive) }
      return !replacedDirectives.contains(item.directive)
        && !present.contains(where: ListItem(text: item.path).matches)
    }
    for (directive, items) in Dictionary(grouping: missing, by: \.directive) {
      lines.append(items.map(\.text).joined(separator: " "), to: directive, origin: .standard("sandbox.root"))
    }
  }

  /// Returns the directives of a preset for a unit of imagegen's own that runs as root.
  public static func directives(of preset: Preset) -> [UnitFile.Directive] {
    var lines = SandboxLines(preset.directives, isRoot: true)
    confine(&lines)
    return lines.sortedDirectives
  }
}
