public import Digests

/// What happens to the units of a node when a release takes the place of another.
public struct ReleaseChange {
  /// A file of one of the two releases, by its path; `nil` where it cannot be read.
  public typealias Texts = (String) -> [UInt8]?

  /// Units that start or restart, those that reload, and those that are gone: the names that they run under, in order.
  public let restarts: [String]
  public let reloads: [String]
  public let stops: [String]

  /// Where units are.
  public static let unitFolder = "etc/systemd/system/"

  /// - Parameters:
  ///   - secrets: Paths of those that have another content.
  ///   - edited: Paths at which the node does not have what the old release says.
  ///   - oldTexts: Only asked for files of imagegen 0.1.0, whose manifests do not tell header comments from the rest.
  ///   - newTexts: The same.
  public init(
    from old: BundleManifest?, to new: BundleManifest, secrets: [String], edited: [String] = [],
    oldTexts: Texts,
    newTexts: Texts = { _ in nil }
  ) {
    var touched = new.units.map { $0.name }
    var (changed, reloading): ([String], [String]) = (new.files.map { $0.path }, [])
    if let old {
      changed = secrets + edited + Self.changedFiles(old, new, oldTexts, newTexts)
      (touched, reloading) = Self.units(reading: changed, Side(old), Side(new))
      // A daemon that cannot bind a new port still says that it has reloaded.
      touched += new.units.filter { reloading.contains($0.name) && old.ports(of: $0) != new.ports(of: $0) }
        .map { $0.name }
    }
    let effect = UnitTable(new.units).effect(on: touched, reloading: reloading)
    typealias Host = BundleManifest.HostChanges
    let system: [String] = [(Host.kernelSettings, Host.kernelUnit), (Host.sshSettings, Host.sshUnit)].filter {
      changed.contains($0.0) && !effect.restarts.contains($0.1)
    }.map { $0.1 }
    let staying = Set(new.units.flatMap { $0.startedNames })
    let former = Set((old?.units ?? []).flatMap { $0.startedNames })
    // One more instance of a template changes no file.
    let added = new.units.filter { $0.isEnabled && !$0.instances.isEmpty }.flatMap { $0.startedNames }
    restarts = Set(effect.restarts + added.filter { !former.contains($0) }).sorted()
    reloads = Set(effect.reloads + system).sorted()
    stops = former.subtracting(staying).sorted()
  }

  /// The digest of a generated file without the comments at its top, which no program reads.
  public static func bodyDigest(of bytes: [UInt8]) -> SHA256Digest {
    var rest = bytes[...]
    while rest.first == UInt8(ascii: "#"), let end = rest.firstIndex(of: 10) { rest = rest[(end + 1)...] }
    return SHA256.digest(of: Array(rest))
  }

  /// Returns the unit file that a file of a release is, or has a drop-in for. Returns `nil` for any other file.
  ///
  /// - Parameter path: The file's path, relative to the root.
  public static func unitName(definedAt path: Substring) -> String? {
    guard path.utf8.starts(with: unitFolder.utf8) else { return nil }
    let bytes = path.utf8.dropFirst(unitFolder.utf8.count).prefix { $0 != UInt8(ascii: "/") }
    let entry = String(decoding: bytes, as: UTF8.self)
    return entry.hasSuffix(".d") ? String(entry.dropLast(2)) : entry
  }

  private static func changedFiles(
    _ old: BundleManifest, _ new: BundleManifest, _ oldTexts: Texts, _ newTexts: Texts
  ) -> [String] {
    var before: [String: BundleManifest.File] = [:]
    for file in old.files { before[file.path] = file }
    let body = { (file: BundleManifest.File, text: [UInt8]?) in file.body ?? text.map { bodyDigest(of: $0) } }
    var changed: [String] = []
    for file in new.files {
      if let former = before.removeValue(forKey: file.path), former.mode == file.mode,
        former.owner == file.owner, former.group == file.group
      {
        if former.digest == file.digest { continue }
        if file.body != nil || former.body != nil,
          body(former, old.namesReaders ? nil : oldTexts(file.path))
            == body(file, new.namesReaders ? nil : newTexts(file.path))
        {
          continue
        }
      }
      changed.append(file.path)
    }
    return changed + before.keys
  }

  private static func units(reading paths: [String], _ old: Side, _ new: Side) -> (
    restarting: [String], reloading: [String]
  ) {
    var (found, reloading): ([String], [String]) = ([], [])
    for path in paths {
      if let unit = unitName(definedAt: path[...]) {
        found.append(unit)
      } else if old.knows(path) || new.knows(path) {
        for unit in old.readers(of: path) + new.readers(of: path) {
          let isGone: Bool = !new.readers(of: path).contains(unit)
          let canReload: Bool = new.table.units.contains { $0.name == unit && $0.conduct?.reloads != nil }
          if canReload, (isGone ? old : new).table.reloads(unit, for: path) {
            reloading.append(unit)
          } else {
            found.append(unit)
          }
        }
      } else if path == BundleManifest.Unit.firewallRules {
        found.append(BundleManifest.Unit.firewall)
      } else if !isSystems(path) {
        // Any service may read it.
        found += new.table.units.filter { $0.role == .daemon || $0.role == .job }.map { $0.name }
      }
    }
    return (found, reloading)
  }

  /// What imagegen 0.1.0 wrote for the system and for first-boot steps, and not for a service.
  private static func isSystems(_ path: String) -> Bool {
    ["etc/hosts", "etc/imagegen/first-boot.json"].contains(path)
      || ["etc/modules-load.d/", "etc/sysctl.d/", "etc/systemd/", "etc/sysusers.d/", "etc/tmpfiles.d/"]
        .contains { path.hasPrefix($0) }
  }

  /// One of the two releases.
  private struct Side {
    let table: UnitTable
    /// Its files and secrets, if its manifest says who reads them.
    private let known: Set<String>

    init(_ manifest: BundleManifest) {
      table = UnitTable(manifest.units)
      known =
        manifest.namesReaders ? Set(manifest.files.map { $0.path } + manifest.secrets.map { $0.path }) : []
    }

    func knows(_ path: String) -> Bool { known.contains(path) }
    func readers(of path: String) -> [String] { knows(path) ? table.readers(of: path) : [] }
  }
}

extension BundleManifest {
  fileprivate func ports(of unit: Unit) -> [String] {
    ports.filter { $0.unit == unit.name }.map {
      "\($0.transport) \($0.address ?? "") \($0.number) \($0.numbers.upperBound)"
    }.sorted()
  }

  /// Whether it says which unit reads which file, as those of imagegen 0.1.0 do not.
  public var namesReaders: Bool { units.allSatisfy { $0.conduct != nil } }
}
