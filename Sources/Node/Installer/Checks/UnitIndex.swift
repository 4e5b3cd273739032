internal import Bundles
internal import InstallerCalls

/// The units that systemd finds on the node once a release is installed: the release's in their places, and the node's
/// own without what goes with the release before.
struct UnitIndex {
  /// What of a unit decides over others.
  struct Unit {
    /// What the unit is called: an alias is a link to its file.
    var name: String
    var isMasked = false
    var hasDefaults = true
    var canReload = false
    /// Units that are started with it, and those of them that it fails without.
    var pulls: [String] = []
    var requires: [String] = []
    /// Units that are started before it and behind it.
    var after: [String] = []
    var before: [String] = []
  }

  /// In systemd's order (systemd.unit(5), unit file load path): the first of a name is the unit.
  private static let folders = [
    "etc/systemd/system.control", "run/systemd/system.control", "run/systemd/transient",
    "run/systemd/generator.early", "etc/systemd/system", "etc/systemd/system.attached", "run/systemd/system",
    "run/systemd/system.attached", "run/systemd/generator", "usr/local/lib/systemd/system",
    "usr/lib/systemd/system", "lib/systemd/system", "run/systemd/generator.late",
  ]

  private let tree: NodeTree
  private let texts: [String: [UInt8]]
  private var files: [String: String] = [:]
  /// Folders `NAME.d`, `NAME.wants` and `NAME.requires`, by name, with what is in each.
  private var beside: [String: [String]] = [:]

  /// `texts`: the release's units and drop-ins by path; `links`: what enabling them makes; `gone`: paths that the
  /// release before has and this one has not.
  init(
    _ tree: NodeTree, texts: [String: [UInt8]], links: [String: String], excluding gone: Set<String>
  ) throws(InstallerError) {
    self.tree = tree
    self.texts = texts
    var seen = Set<String>()
    for folder in Self.folders {
      let isOurs = folder + "/" == NodePaths.unitDirectory
      let found = try tree.resolved(folder)
      if let found, seen.insert(found).inserted, try tree.status(found)?.kind == .directory {
        for name in try tree.list(found) where !gone.contains(found + "/" + name) {
          if !["d", "wants", "requires"].contains(Self.ending(name)) {
            // What the release brings is looked at below, whatever lies there now.
            if files[name] == nil, texts[found + "/" + name] == nil { files[name] = found + "/" + name }
          } else if try tree.status(found + "/" + name)?.kind == .directory {
            beside[name, default: []] += try tree.list(found + "/" + name).map {
              found + "/" + name + "/" + $0
            }
            .filter { !gone.contains($0) && texts[$0] == nil && links[$0] == nil }
          }
        }
      }
      guard isOurs else { continue }
      for path in texts.keys.sorted() + links.keys.sorted() where path.hasPrefix(NodePaths.unitDirectory) {
        let name = NodePaths.lastComponent(of: path)
        if UnitText.isUnit(path) {
          if files[name] == nil { files[name] = path }
        } else {
          beside[NodePaths.lastComponent(of: NodePaths.parent(of: path)), default: []].append(path)
        }
      }
    }
  }

  /// The file that a name's unit is read from: a template's where the instance has none.
  func path(of name: String) -> String? { files[name] ?? Self.template(name).flatMap { files[$0] } }

  /// A unit as it will be loaded; `nil` where there is none of the name.
  func loadUnit(named name: String) throws(InstallerError) -> Unit? {
    guard let path = path(of: name) else { return nil }
    var unit = Unit(name: name)
    var text = texts[path]
    if text == nil {
      let target = try tree.link(path)
      if target == "/dev/null" {
        unit.isMasked = true
        return unit
      }
      if let target, UnitText.isName(NodePaths.lastComponent(of: target)), !name.utf8.contains(64) {
        unit.name = NodePaths.lastComponent(of: target)
      }
      if let place = target == nil ? path : try tree.resolved(path) {
        text = try tree.read(place, limit: UnitText.limit)
      }
    }
    // An empty file masks as well.
    unit.isMasked = text?.isEmpty ?? false
    read(text ?? [], into: &unit)
    let names = (name == unit.name ? [name] : [name, unit.name]) + [Self.template(name)].compactMap { $0 }
    for folder in names + [Self.ending(unit.name)] {
      for path in beside[folder + ".d"] ?? [] where path.hasSuffix(".conf") {
        if let text = texts[path] {
          read(text, into: &unit)
        } else if let place = try tree.resolved(path), try tree.status(place)?.kind == .file {
          read(try tree.read(place, limit: UnitText.limit) ?? [], into: &unit)
        }
      }
    }
    for folder in names {
      unit.pulls += (beside[folder + ".wants"] ?? []).map { NodePaths.lastComponent(of: $0) }
      let required = (beside[folder + ".requires"] ?? []).map { NodePaths.lastComponent(of: $0) }
      unit.pulls += required
      unit.requires += required
    }
    return unit
  }

  private func read(_ text: [UInt8], into unit: inout Unit) {
    for line in UnitText.assignments(text) {
      // Names that depend on the unit's own are left out.
      let names = line.value.utf8.split(separator: 32).filter { !$0.contains(37) }
        .map { String(decoding: Array($0), as: UTF8.self) }
      switch line.key {
      case "DefaultDependencies": unit.hasDefaults = !["no", "false", "off", "0"].contains(line.value)
      case "ExecReload": unit.canReload = !line.value.isEmpty
      case "Type" where line.value == "notify-reload": unit.canReload = true
      case "Wants", "Upholds": unit.pulls += names
      case "Requires", "Requisite", "BindsTo":
        unit.pulls += names
        unit.requires += names
      case "After": unit.after += names
      case "Before": unit.before += names
      default: break
      }
    }
  }

  /// `a@.service` of `a@b.service`.
  private static func template(_ name: String) -> String? {
    guard let at = name.utf8.firstIndex(of: 64), let dot = name.utf8.lastIndex(of: 46), at < dot else {
      return nil
    }
    return String(name[...at]) + String(name[dot...])
  }

  /// What stands behind the last dot.
  static func ending(_ name: String) -> String {
    name.utf8.lastIndex(of: 46).map { String(name[name.utf8.index(after: $0)...]) } ?? ""
  }
}
