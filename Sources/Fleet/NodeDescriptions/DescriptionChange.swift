public import Artifacts

/// What it means for a node when one description replaces another.
public struct DescriptionChange: Sendable {
  /// One consequence, and the files of the output that bring it about.
  public struct Effect: Sendable {
    public let meaning: ChangeMeaning
    /// The files, as `OutputFile` names them.
    public let files: [String]

    public init(_ meaning: ChangeMeaning, files: [String]) {
      self.meaning = meaning
      self.files = files
    }
  }

  private let former: NodeDescription
  private let next: NodeDescription
  private let units: UnitComparison

  public init(from former: NodeDescription, to next: NodeDescription) {
    self.former = former
    self.next = next
    units = UnitComparison(former: former, next: next)
  }

  /// All consequences that the two descriptions show.
  public var effects: [Effect] {
    guard former != next else { return [] }
    return settingEffects + units.effects + accessEffects
      + [hostIDEffect, dataEffect, packageEffect].compactMap(\.self)
  }

  /// Returns what it means for the units when the secret at a path of the node changes, or `nil` if none reads it.
  public func meaning(ofSecretAt path: String) -> ChangeMeaning? { units.meaning(ofChanging: path) }

  // MARK: Settings

  private var settingEffects: [Effect] {
    var formerSettings = Dictionary(former.settings.map { ($0.name, $0) }) { first, _ in first }
    var effects: [Effect] = []
    for setting in next.settings {
      let old = formerSettings.removeValue(forKey: setting.name)
      guard old?.fingerprint != setting.fingerprint else { continue }
      let meaning = old == nil ? setting.addition ?? setting.meaning : setting.meaning
      effects += self.effects(of: setting, meaning: meaning, formerFiles: old?.files ?? [])
      effects += move(of: setting, from: old?.revision).map { [$0] } ?? []
    }
    for setting in former.settings where formerSettings[setting.name] != nil {
      effects += self.effects(of: setting, meaning: setting.removal ?? setting.meaning, formerFiles: [])
    }
    return effects
  }

  private func effects(of setting: Setting, meaning: ChangeMeaning?, formerFiles: [String]) -> [Effect] {
    let files = setting.files + formerFiles
    guard let onUnits = units.meaning(ofChanging: setting.name) else {
      return [Effect(meaning ?? .idle("no running unit reads it"), files: files)]
    }
    return [Effect(onUnits, files: files + [OutputFile.bundle])]
      + (meaning.map { [Effect($0, files: files)] } ?? [])
  }

  /// Returns the words for a flake input that is locked at another revision.
  private func move(of input: Setting, from formerRevision: String?) -> Effect? {
    guard let revision = input.revision else { return nil }
    let name = input.name.split(separator: " ").last ?? ""
    let words =
      switch formerRevision {
      case nil: "\(name) is now locked at \(revision)"
      case revision?: "\(name) stays at \(revision) with other inputs or settings"
      case let other?: "\(name) moves from \(other) to \(revision)"
      }
    let kinds = [input.meaning, units.meaning(ofChanging: input.name)].compactMap { $0?.kind }
    return Effect(ChangeMeaning(kinds.max() ?? .content, words), files: input.files)
  }

  // MARK: Other parts

  private var accessEffects: [Effect] {
    let change = AccessChange(from: former.release, to: next.release)
    let logins = AccessChange.phrases(
      granted: change.grantedLogins, revoked: change.revokedLogins)
    let phrases = [change.otherPorts].compactMap(\.self) + logins
    return ([change.ports.meaning].compactMap(\.self) + phrases.map { ChangeMeaning(.port, $0) }).map {
      Effect($0, files: OutputFile.releaseDescriptions)
    }
  }

  private var hostIDEffect: Effect? {
    guard let formerID = former.machine.hostID, formerID != next.machine.hostID,
      former.machine.mayUseZFS || next.machine.mayUseZFS
    else { return nil }
    // YAML could take an ID such as 12345678, 1234e567 or 0b101010 for a number.
    let needsQuotes = formerID.hasPrefix("0b") || formerID.allSatisfy { $0.isNumber || $0 == "e" }
    let line = "host-id: " + (needsQuotes ? "\"\(formerID)\"" : formerID)
    let words =
      "the host ID changes, so ZFS will refuse the node's pools at the next boot; add `\(line)` to its profile"
    return Effect(ChangeMeaning(.reboot, words), files: [OutputFile.nodeModule("network.nix")])
  }

  private var dataEffect: Effect? {
    let kept = Set(next.dataDirectories)
    let left = former.dataDirectories.filter { directory in
      !kept.contains(directory) && !next.dataDirectories.contains { directory.hasPrefix($0 + "/") }
    }
    return ChangeMeaning.leaving(left).map { Effect($0, files: [OutputFile.bundle]) }
  }

  private var packageEffect: Effect? {
    let lists = [
      ("installs", next.packages.filter { !former.packages.contains($0) }),
      ("leaves installed", former.packages.filter { !next.packages.contains($0) }),
    ]
    let meanings = lists.filter { !$1.isEmpty }.map {
      ChangeMeaning(.content, "\($0) \($1.joined(separator: ", "))")
    }
    return ChangeMeaning.all(meanings).map { Effect($0, files: [OutputFile.bundle]) }
  }
}

extension NodeDescription {
  /// What it means when the profiles no longer have the node.
  public var meaningOfRemoval: ChangeMeaning {
    // The data of a package's unit may be anywhere.
    let unknownData = units.filter { $0.isExisting && !isNixOS }.map {
      ChangeMeaning(.restart, "leaves any data of \($0.name) behind")
    }
    return .all([.leaving(dataDirectories)].compactMap(\.self) + unknownData)
      ?? .idle("removed from the fleet")
  }
}
