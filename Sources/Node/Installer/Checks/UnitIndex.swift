internal import Bundles
internal import InstallerCalls

/// The units that systemd will find once a release is installed: those of the release, and those that remain on the node.
struct UnitIndex {
  /// The settings of a unit that affect other units or the installer.
  struct Unit {
    /// The canonical name. An alias is a link to the file of this name.
    var name: String
    var isMasked: Bool = false
    var hasDefaultDependencies: Bool = true
    var canReload: Bool = false
    /// The units that are started with this one.
    var pulledInUnits: [String] = []
    /// The pulled-in units without which this one fails.
    var requiredUnits: [String] = []
    /// The units in `After=`.
    var after: [String] = []
    /// The units in `Before=`.
    var before: [String] = []
    /// The text of the unit file, followed by that of its drop-ins.
    var text: [UInt8] = []
  }

  /// The directories that systemd searches, in order (systemd.unit(5)). The first file of a name defines the unit.
  private static let loadPath: [String] = [
    "etc/systemd/system.control", "run/systemd/system.control", "run/systemd/transient",
    "run/systemd/generator.early", "etc/systemd/system", "etc/systemd/system.attached", "run/systemd/system",
    "run/systemd/system.attached", "run/systemd/generator", "usr/local/lib/systemd/system",
    "usr/lib/systemd/system", "lib/systemd/system", "run/systemd/generator.late",
  ]

  private let tree: NodeTree
  private let texts: [String: [UInt8]]
  private var pathsByUnit: [String: String] = [:]
  /// The paths in the directories `NAME.d`, `NAME.wants` and `NAME.requires`, by the directory's name.
  private var pathsBySubdirectory: [String: [String]] = [:]

  /// Indexes the node's unit directories as if the release were installed.
  ///
  /// - Parameters:
  ///   - tree: The node's file system.
  ///   - texts: The release's units and drop-ins, by path.
  ///   - links: The links that enable the release's units, by path.
  ///   - removedPaths: The paths that only the previous release has.
  /// - Throws: An I/O error if a directory cannot be read.
  init(
    _ tree: NodeTree, texts: [String: [UInt8]], links: [String: String], excluding removedPaths: Set<String>
  ) throws(InstallerError) {
    self.tree = tree
    self.texts = texts
    var visitedPaths: Set<String> = []
    for directory in Self.loadPath {
      if let path = try tree.resolved(directory), visitedPaths.insert(path).inserted,
        try tree.status(path)?.kind == .directory
      {
        try addHostFiles(in: path, releaseLinks: links, excluding: removedPaths)
      }
      if directory + "/" == NodePaths.unitDirectory {
        addReleaseFiles(at: texts.keys.sorted() + links.keys.sorted())
      }
    }
  }

  /// Returns the path of a unit's file, or that of its template if an instance has no file of its own.
  func path(of name: String) -> String? {
    pathsByUnit[name] ?? Self.templateName(of: name).flatMap { pathsByUnit[$0] }
  }

  /// Reads a unit with its drop-ins and dependency links, as systemd will. Returns `nil` if there is no such unit.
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
      if let target, !name.utf8.contains(UInt8(ascii: "@")) {
        let targetName = NodePaths.lastComponent(of: target)
        if UnitText.isName(targetName) { unit.name = targetName }
      }
      if let resolvedPath = target == nil ? path : try tree.resolved(path) {
        text = try tree.read(resolvedPath, limit: UnitText.limit)
      }
    }
    // An empty file also masks a unit.
    unit.isMasked = text?.isEmpty ?? false
    Self.applyDirectives(in: text ?? [], to: &unit)
    var names = [name]
    if unit.name != name { names.append(unit.name) }
    if let template = Self.templateName(of: name) { names.append(template) }
    for name in names + [Self.fileExtension(of: unit.name)] { try applyDropIns(of: name, to: &unit) }
    for name in names { applyDependencyLinks(of: name, to: &unit) }
    return unit
  }

  /// Returns the text after the last dot of a name, or an empty string if it has no dot.
  static func fileExtension(of name: String) -> String {
    guard let dot = name.utf8.lastIndex(of: ASCII.dot) else { return "" }
    return String(name[name.utf8.index(after: dot)...])
  }

  /// Indexes the units, drop-ins and links in a directory of the node, unless the release replaces or removes them.
  private mutating func addHostFiles(
    in directory: String, releaseLinks: [String: String], excluding removedPaths: Set<String>
  ) throws(InstallerError) {
    for name in try tree.list(directory) {
      let path = directory + "/" + name
      if removedPaths.contains(path) { continue }
      if !["d", "wants", "requires"].contains(Self.fileExtension(of: name)) {
        if pathsByUnit[name] == nil, texts[path] == nil { pathsByUnit[name] = path }
      } else if try tree.status(path)?.kind == .directory {
        let entries = try tree.list(path).map { path + "/" + $0 }
        let remainingEntries = entries.filter { entry in
          !removedPaths.contains(entry) && texts[entry] == nil && releaseLinks[entry] == nil
        }
        pathsBySubdirectory[name, default: []] += remainingEntries
      }
    }
  }

  /// Indexes the release's units, drop-ins and links.
  private mutating func addReleaseFiles(at paths: [String]) {
    for path in paths where path.hasPrefix(NodePaths.unitDirectory) {
      if UnitText.isUnit(path) {
        let name = NodePaths.lastComponent(of: path)
        if pathsByUnit[name] == nil { pathsByUnit[name] = path }
      } else {
        let subdirectory = NodePaths.lastComponent(of: NodePaths.parent(of: path))
        pathsBySubdirectory[subdirectory, default: []].append(path)
      }
    }
  }

  /// Reads the drop-ins in `NAME.d`, and applies their directives to a unit.
  private func applyDropIns(of name: String, to unit: inout Unit) throws(InstallerError) {
    for path in pathsBySubdirectory[name + ".d"] ?? [] where path.hasSuffix(".conf") {
      if let text = texts[path] {
        Self.applyDirectives(in: text, to: &unit)
      } else if let resolvedPath = try tree.resolved(path), try tree.status(resolvedPath)?.kind == .file {
        Self.applyDirectives(in: try tree.read(resolvedPath, limit: UnitText.limit) ?? [], to: &unit)
      }
    }
  }

  /// Adds the units that are linked in `NAME.wants` and `NAME.requires` to a unit's dependencies.
  private func applyDependencyLinks(of name: String, to unit: inout Unit) {
    unit.pulledInUnits += fileNames(inSubdirectory: name + ".wants")
    let requiredUnits = fileNames(inSubdirectory: name + ".requires")
    unit.pulledInUnits += requiredUnits
    unit.requiredUnits += requiredUnits
  }

  /// Returns the names of the files in a directory such as `multi-user.target.wants`, across systemd's search path.
  private func fileNames(inSubdirectory subdirectory: String) -> [String] {
    (pathsBySubdirectory[subdirectory] ?? []).map { NodePaths.lastComponent(of: $0) }
  }

  /// Updates a unit with the dependencies, ordering and reload settings in a unit file or drop-in.
  private static func applyDirectives(in text: [UInt8], to unit: inout Unit) {
    unit.text += text + [ASCII.newline]
    for (key, value) in UnitText.assignments(text) {
      // Names with specifiers depend on the unit's own name, and are left out.
      let names = value.fields(separatedBy: ASCII.space).filter { !$0.utf8.contains(UInt8(ascii: "%")) }
      switch key {
      case "DefaultDependencies": unit.hasDefaultDependencies = !["no", "false", "off", "0"].contains(value)
      case "ExecReload": unit.canReload = !value.isEmpty
      case "Type" where value == "notify-reload": unit.canReload = true
      case "Wants", "Upholds": unit.pulledInUnits += names
      case "Requires", "Requisite", "BindsTo":
        unit.pulledInUnits += names
        unit.requiredUnits += names
      case "After": unit.after += names
      case "Before": unit.before += names
      default: break
      }
    }
  }

  /// Returns the template of an instance, such as `a@.service` for `a@b.service`, or `nil` for other units.
  private static func templateName(of name: String) -> String? {
    guard let atSign = name.utf8.firstIndex(of: UInt8(ascii: "@")),
      let dot = name.utf8.lastIndex(of: ASCII.dot), atSign < dot
    else { return nil }
    return String(name[...atSign]) + String(name[dot...])
  }
}
