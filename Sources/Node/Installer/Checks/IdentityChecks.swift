internal import Bundles
internal import Digests
internal import InstallerCalls

/// Checks that the bundle is meant for this machine, and may follow the releases that it has had.
final class IdentityChecks: NodeCheck {
  func run() throws(InstallerError) {
    try checkSequence()
    if let confirmation = try PendingConfirmation.load(in: tree), let active, !inspection.isAlreadyActive {
      inspection.findings.append(confirmation.pendingError(releaseTitle: active.title))
    }
    try checkNodeName()
    if tree.calls.name(.machine) != manifest.target.architecture {
      addFinding(.processor, "the bundle is for \(manifest.target.architecture) machines")
    }
    try checkOperatingSystem()
  }

  /// Checks that the release is no unwanted downgrade, and does not reuse the sequence number of another build.
  private func checkSequence() throws(InstallerError) {
    let sequence = manifest.sequence
    let floor = try ReleaseTransaction.readSequenceFloor(in: tree)
    if sequence < floor {
      if inspection.options.allowedDowngrade != sequence {
        addFinding(
          .floor, "sequence \(sequence) is lower than \(floor), which was already active on this node",
          help: "build a release with a higher sequence, or use --allow-downgrade \(sequence)")
      } else if let active, let login = manifest.logins(notIn: active.manifest).first {
        addFinding(
          .formerKey, "this earlier release admits a removed key as \(login.user): \(login.label)",
          help: "delete that key from `access` in these profiles too")
      }
    }
    if let active, active.manifest.sequence == sequence, active.manifest.setDigest != manifest.setDigest {
      addFinding(
        .otherSet, "a different build with sequence \(sequence) is active on this node",
        help: "increase release.sequence in fleet.yaml for every change")
    }
  }

  /// Checks the bundle's node name against /etc/imagegen/node, or else the active release's, or else the host name.
  private func checkNodeName() throws(InstallerError) {
    let target = manifest.target
    let activeName = active.map { "\($0.manifest.target.fleet)/\($0.manifest.target.node)" }
    let knownName = try tree.readFirstLine(in: "etc/imagegen/node") ?? activeName
    let hostName = try readHostName()
    let actualName = knownName ?? hostName.components(separatedBy: ".")[0]
    let expectedHostName = manifest.nixOSRequirements?.hostName ?? target.node
    let expectedName = knownName == nil ? expectedHostName : "\(target.fleet)/\(target.node)"
    guard actualName != expectedName else { return }
    let actual = actualName.isEmpty ? "this system has no host name" : "this is node '\(actualName)'"
    addFinding(
      .node, "the bundle is for node '\(target.node)', but \(actual)",
      help: "install the bundle built for this node, or write FLEET/NODE to /etc/imagegen/node")
  }

  /// Returns the node's host name, or an empty string if it has none. On NixOS, /etc/hostname is a link.
  private func readHostName() throws(InstallerError) -> String {
    if context.isRunningSystem { return tree.calls.name(.host) }
    guard let path = try tree.resolved("etc/hostname") else { return "" }
    return try tree.readFirstLine(in: path) ?? ""
  }

  /// Checks that the node runs the bundle's distribution, in the required version or a later one.
  private func checkOperatingSystem() throws(InstallerError) {
    let target = manifest.target
    let fields = try readOSRelease()
    let id = fields["ID"] ?? ""
    let version = fields["VERSION_ID"] ?? ""
    guard id != target.system || version.isEarlierVersion(than: target.systemVersion) else { return }
    let name = id.isEmpty ? "an unknown system" : "\(id) \(version)"
    addFinding(
      .system,
      "the bundle needs \(target.system) \(target.systemVersion) or later, but this is \(name)")
  }

  /// Returns the fields of os-release(5), without quotes.
  private func readOSRelease() throws(InstallerError) -> [String: String] {
    let quotes = [UInt8(ascii: "\""), UInt8(ascii: "'")]
    var fields: [String: String] = [:]
    for path in ["etc/os-release", "usr/lib/os-release"] where fields.isEmpty {
      guard let file = try tree.resolved(path), let text = try tree.read(file, limit: 1 << 16) else {
        continue
      }
      for (key, value) in UnitText.assignments(text) {
        fields[key] = String(decoding: value.utf8.filter { !quotes.contains($0) }, as: UTF8.self)
      }
    }
    return fields
  }
}
