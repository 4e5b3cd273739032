public import Diagnostics
public import SystemdUnits

/// A file or link of a unit folder.
public struct UnitFolderEntry: Sendable {
  /// What is there.
  public enum Content: Sendable {
    /// A file's bytes.
    case file([UInt8])
    /// A symbolic link that counts by its name and by that of its target: an alias, a mask or a dependency. One that
    /// leads to a unit file outside of the unit directories is that file.
    case link(target: String)
    /// A symbolic link to nothing: systemd does not find the unit, nor one of that name in a later directory.
    case danglingLink(target: String)
  }

  /// The name below the unit folder: `a.service`, `a.service.d/x.conf`, `t.target.wants/a.service`.
  public let path: String
  /// What is there.
  public let content: Content
  /// What diagnostics point into.
  public let source: SourceID
  /// Rank of the unit folder in the search path; of two units of one name the lower rank counts.
  public let layer: Int
  /// Whether a build may have to fill something in before systemd reads the file.
  public let isTemplate: Bool
  /// Whether it has a template's suffix, such as `.in`.
  public let isBuilt: Bool
  /// Whether it is what a generator would write, if that did not refuse the file that it is made of.
  public var isWithheld = false
  /// The systemd whose generator reads it, if it is a `MountTable`.
  public var systemdVersion: SystemdVersion = .unknown

  /// Makes an entry.
  public init(
    path: String, content: Content, source: SourceID, layer: Int = 0, isTemplate: Bool = false,
    isBuilt: Bool = false
  ) {
    self.path = path
    self.content = content
    self.source = source
    self.layer = layer
    self.isTemplate = isTemplate
    self.isBuilt = isBuilt
  }

  /// The same file after an edit.
  public func withText(_ bytes: [UInt8]) -> UnitFolderEntry {
    var entry = UnitFolderEntry(
      path: path, content: .file(bytes), source: source, layer: layer, isTemplate: isTemplate,
      isBuilt: isBuilt)
    entry.isWithheld = isWithheld
    entry.systemdVersion = systemdVersion
    return entry
  }
}

/// A link below `NAME.wants/`, `NAME.requires/` or `NAME.upholds/`.
public struct DependencyLink: Sendable {
  /// Who depends.
  public let dependent: UnitName
  /// How.
  public let kind: DependencyKind
  /// On what: the link's name, wherever it leads.
  public let dependency: UnitName
  /// The last part of where it leads.
  public let target: String
  /// Whether it leads to a file of the same unit folder.
  public let isLocal: Bool
  /// Where it stands, below the unit folder.
  public let path: String
  /// What diagnostics point into.
  public let source: SourceID
}

/// A link that gives a unit another name.
public struct AliasLink: Sendable {
  /// The link's name.
  public let name: UnitName
  /// The unit that it leads to, or another link.
  public let target: UnitName
  /// Whether its target is named from where it is; otherwise it may be installed by another package.
  public let isLocal: Bool
  /// What diagnostics point into.
  public let source: SourceID
}

/// A file that counts for nothing, because another of the same name comes first.
public struct HiddenFile: Sendable {
  /// The file that nobody reads.
  public let path: String
  /// What diagnostics point into.
  public let source: SourceID
  /// The path of the one that counts.
  public let winnerPath: String
  /// Its identity.
  public let winner: SourceID
}

/// The drop-ins of one folder `NAME.d`.
public struct DropInFolder: Sendable {
  /// The folder's name without `.d`: a unit's, the start of some with a dash at its end, or a type.
  public let owner: String
  /// Its files, in order of path.
  public let fragments: [UnitFragment]
}

/// All units that are looked at together: those of one host.
public struct UnitSet: Sendable {
  /// In order of name.
  public let units: [LoadedUnit]
  /// In order of path.
  public let links: [DependencyLink]
  /// Files and links of the folder that are no unit, drop-in or dependency, in order of path.
  public let leftOver: [UnitFolderEntry]
  /// Links that lead nowhere, in order of path.
  public let danglingLinks: [UnitFolderEntry]
  /// In order of name.
  public let aliasLinks: [AliasLink]
  /// In order of path.
  public let hidden: [HiddenFile]
  /// In order of name.
  public let dropInFolders: [DropInFolder]
  /// The files with a template's suffix.
  public let built: Set<SourceID>
  /// The fstab and the crypttab from which some of the units are made.
  public let tables: [SourceID: (kind: MountTable, bytes: [UInt8])]
  /// The files that their generator does not write. They are linted, and the manager does not find them.
  let withheld: Set<SourceID>
  private let byName: [String: Int]
  /// The units with a file, by the `NameLikeness.outline` of their names and aliases.
  let byOutline: [Int: [LoadedUnit]]

  /// Loads what a unit folder, or several in order of precedence, and the generator have to say.
  public init(entries: [UnitFolderEntry] = [], generated: [UnitFile] = []) {
    var loader = UnitSetLoader()
    loader.load(entries)
    for file in generated { loader.add(generated: file) }
    units = loader.finish()
    links = loader.links
    tables = loader.tables
    built = Set(entries.lazy.filter(\.isBuilt).map(\.source))
    withheld = Set(entries.lazy.filter(\.isWithheld).map(\.source))
    leftOver = loader.leftOver
    danglingLinks = loader.danglingLinks
    aliasLinks = loader.aliasLinks.sorted { $0.name < $1.name }
    hidden = loader.hidden.sorted { ($0.path, $0.source) < ($1.path, $1.source) }
    dropInFolders = loader.dropInFolders
    var byName: [String: Int] = [:]
    byName.reserveCapacity(units.count)
    for (index, unit) in units.enumerated() {
      for alias in unit.aliases where byName[alias.description] == nil { byName[alias.description] = index }
    }
    // A unit's own name counts before any alias of another.
    for (index, unit) in units.enumerated() { byName[unit.name.description] = index }
    self.byName = byName
    var byOutline: [Int: [LoadedUnit]] = [:]
    for unit in units where unit.hasFile {
      for name in [unit.name] + unit.aliases {
        byOutline[NameLikeness.outline(of: name), default: []].append(unit)
      }
    }
    self.byOutline = byOutline
  }

  /// Returns the table from which a unit file or a drop-in is made.
  public func table(of fragment: UnitFragment) -> SourceID? {
    fragment.span.flatMap { tables[$0.source] == nil ? nil : $0.source }
  }

  /// Returns the option of a table at a place, or `nil` if the place is a whole line or in another file.
  public func option(at span: Span) -> String? {
    guard let text = tables[span.source]?.bytes[Int(span.start)..<Int(span.end)],
      !text.isEmpty, !text.contains(where: { $0 <= UInt8(ascii: " ") })
    else { return nil }
    return String(decoding: text, as: UTF8.self)
  }

  /// The index of the unit that a name leads to; `nil` when the set has none of it.
  public func index(of name: String) -> Int? { byName[name] }

  /// The index of the unit that a name leads to or, for an instance, of its template.
  public func index(providing name: UnitName) -> Int? {
    byName[name.description] ?? name.template.flatMap { byName[$0.description] }
  }
}
