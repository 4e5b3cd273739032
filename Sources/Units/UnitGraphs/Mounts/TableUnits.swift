internal import Diagnostics
internal import SystemdUnits

/// What a generator writes for one line of fstab or crypttab, as far as dependencies go.
struct TableUnits {
  struct Link {
    let dependent: String
    let kind: DependencyKind
    let dependency: String
  }

  /// The place of the line.
  let span: Span
  /// The units and the drop-ins, named as in a directory of units.
  private(set) var files: [UnitFile] = []
  private(set) var links: [Link] = []

  init(for line: MountTable.Line) { span = line.span }

  /// Adds a line to a file, which is created if necessary. Without a value, it does nothing.
  ///
  /// - Parameter option: The option that asks for the line.
  mutating func set(
    _ key: String, _ value: String?, in file: String, section: String = "Unit",
    for option: MountOptions.Option? = nil
  ) {
    guard let value else { return }
    if !files.contains(where: { $0.name == file }) { files.append(UnitFile(name: file, sections: [])) }
    let directive = UnitFile.Directive(key, value.replacing("%", with: "%%"), .profile(option?.span ?? span))
    for index in files.indices where files[index].name == file {
      files[index].sections.append(UnitFile.Section(section, [directive]))
    }
  }

  mutating func add(
    _ kinds: [DependencyKind], on other: String?, to file: String, for option: MountOptions.Option? = nil
  ) {
    for kind in kinds { set(kind.rawValue, other, in: file, for: option) }
  }

  /// Adds a service that runs in the early boot.
  mutating func addEarlyService(_ name: String) {
    set("DefaultDependencies", "no", in: name)
    set("Type", "oneshot", in: name, section: "Service")
    set("ExecStart", "true", in: name, section: "Service")
  }

  mutating func link(_ dependency: String, into dependent: String, as kind: DependencyKind) {
    links.append(Link(dependent: dependent, kind: kind, dependency: dependency))
  }

  /// Makes a file depend on the mounts of a path.
  mutating func addMounts(
    for path: String, to file: String, isRequired: Bool = true, for option: MountOptions.Option? = nil
  ) {
    let quoted = "\"" + path.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"") + "\""
    set(isRequired ? "RequiresMountsFor" : "WantsMountsFor", quoted, in: file, for: option)
  }
}
