import Encodings
public import Artifacts
import Bundles
import Digests
public import FleetModel

extension BundleEmission {
  /// What installing another bundle means for a node; `nil` for files that are not in `bundle/`.
  public static func meaning(of change: FileChange, on node: Node) -> ChangeMeaning? {
    guard change.path(below: "bundle") != nil else { return nil }
    if node.target.isNixOS {
      return ChangeMeaning.idle("NixOS takes its units and programs from the flake")
    }
    let next = change.next.files(in: "bundle").first
    guard let next else { return ChangeMeaning(.content, "the node has no bundle any more") }
    // A new version has a new name: what it changes is told once.
    if change.kind == .removed { return ChangeMeaning.idle("replaced by \(next)") }
    let former = change.former.files(in: "bundle").first
    let old = former.flatMap { manifest("bundle/" + $0, change.former) }
    guard let new = manifest("bundle/" + next, change.next), former == nil || old != nil else {
      return ChangeMeaning(.restart, "restarts every service")
    }
    let rules: [UInt8] = change.next.bytes(of: "files/" + BundleManifest.Unit.firewallRules) ?? []
    let staying: [String] = DataDirectory.paths(of: new, text: change.next.text)
    let left: [String] = (old.map { DataDirectory.paths(of: $0, text: change.former.text) } ?? []).filter {
      DataPath.isForData($0) && !staying.contains($0) && !node.writes(around: $0)
    }
    let meanings: [ChangeMeaning?] = [
      .leaving(left), installation(of: new, rules: rules, after: old, oldTexts: change.former.text),
    ]
    return .all(meanings.compactMap(\.self))
      ?? ChangeMeaning.idle("imagegen-install restarts nothing for it")
  }

  /// Returns the data directories of a node's bundle, or `nil` without a readable bundle.
  public static func dataDirectories(in files: ComparedFiles) -> [String]? {
    guard let name = files.files(in: "bundle").first, let manifest = manifest("bundle/" + name, files) else {
      return nil
    }
    return DataDirectory.dataPaths(of: manifest, text: files.text)
  }

  private static func manifest(_ path: String, _ files: ComparedFiles) -> BundleManifest? {
    files.start(of: path, count: BundleStart.limit).flatMap { BundleStart($0).manifest }
  }

  /// What `imagegen-install plan` says as well, and for the same reasons.
  static func installation(
    of new: BundleManifest, rules: [UInt8], after old: BundleManifest?, oldTexts: ReleaseChange.Texts
  ) -> ChangeMeaning? {
    let ports = { (rows: [BundleManifest.Port]) in
      PortSet(rows.map { PortSet.Member(transport: $0.transport, numbers: $0.numbers) })
    }
    let change = ReleaseChange(
      from: old, to: new, secrets: renewedSecrets(in: new, after: old), oldTexts: oldTexts)
    let former = Set(old?.units.flatMap(\.startedNames) ?? [])
    let next = Set(new.units.flatMap(\.startedNames))
    // Only the end of a generated unit is sure to end its listener.
    let ending: [String] = (old?.units ?? []).filter { !$0.isExisting }.map(\.name).filter(
      change.stops.contains)
    let closed: [BundleManifest.Port] =
      old.map { ClosedPorts.all(of: $0, rules: oldTexts(BundleManifest.Unit.firewallRules) ?? []) } ?? []
    let silent = ports(closed.filter { ending.contains($0.unit) }).subtracting(ports(new.ports))
    let unprotected = ports(closed).subtracting(silent)
      .subtracting(ports(ClosedPorts.all(of: new, rules: rules)))
    let packages = { (verb: String, manifest: BundleManifest, other: BundleManifest?) -> ChangeMeaning? in
      let names = manifest.host.packages.filter { other?.host.packages.contains($0) != true }
      return names.isEmpty ? nil : ChangeMeaning(.content, "\(verb) \(names.joined(separator: ", "))")
    }
    return .all(
      [
        packages("installs", new, old), old.flatMap { packages("leaves installed", $0, new) },
        .ports(from: ports(old?.ports ?? []), to: ports(new.ports), unprotected: unprotected),
        .units(
          restarts: change.restarts.filter(former.contains), reloads: change.reloads.filter(former.contains),
          starts: (change.restarts + change.reloads).filter { !former.contains($0) && next.contains($0) },
          stops: change.stops),
      ].compactMap { $0 })
  }

  /// Secrets that come or go, certificates with another fingerprint, and their keys. Of other changes the manifests do not tell.
  private static func renewedSecrets(in new: BundleManifest, after old: BundleManifest?) -> [String] {
    var before = Dictionary((old?.secrets ?? []).map { ($0.path, $0.fingerprint) }) { first, _ in first }
    let renewed = new.secrets.filter { secret in
      guard let former = before.removeValue(forKey: secret.path) else { return true }
      // A certificate that is not in the store has no fingerprint.
      return secret.fingerprint != nil && secret.fingerprint != former
    }
    return renewed.flatMap { [$0.path] + [$0.certificate?.key].compactMap { $0 } } + before.keys
  }
}

extension ComparedFiles {
  /// A file of the release, by its path on the node.
  fileprivate func text(of path: String) -> [UInt8]? {
    let units: String = ReleaseChange.unitFolder
    return bytes(of: path.hasPrefix(units) ? "units/" + path.dropFirst(units.count) : "files/" + path)
  }
}
