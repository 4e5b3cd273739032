internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import NetbootEmission

/// A unified image that stays in a root although its node has changed.
struct OutdatedImage {
  private let node: Node
  private let record: BootMachine

  /// Returns `nil` if the published image still follows the profile.
  ///
  /// The built-in image and its default kernel differ with the publishing host, so they do not count.
  init?(of record: BootMachine, for node: Node, wanted machine: BootMachine, in edition: Edition) {
    let hasOtherFiles =
      switch node.netboot.image?.value {
      case .nixos:
        record.kernel != machine.kernel || record.initrds.map(\.file) != machine.initrds.map(\.file)
      case .kernel: record.kernel != machine.kernel
      default: false
      }
    let hasOtherInstaller =
      record.order.map { edition.installers[$0.nonce] ?? $0.system } != record.order?.system
    let hasOtherHardware = record.cards != machine.cards || record.disks != machine.disks
    let hasOtherSettings =
      record.words != machine.words || record.overlay != machine.overlay || record.drivers != machine.drivers
    guard hasOtherFiles || hasOtherInstaller || hasOtherHardware || hasOtherSettings else { return nil }
    self.node = node
    self.record = record
  }

  /// - Parameter location: The value of `--to`.
  nonisolated(nonsending) func finding(readingFrom root: any RootAccess, at location: String) async
    -> Diagnostic
  {
    let command = OfferedCommand(
      .publish,
      [
        node.identity, "--to", shellWord(location), "--uki", "--sign-key", "KEY", "--sign-cert",
        "CERTIFICATE",
      ])
    return Diagnostic(
      NetbootRules.outdatedImage,
      "\(node.name.value) has changed, but keeps its old unified image; that image "
        + (await describeKeys(in: root)),
      at: node.name.span,
      help: "run `\(command)`; a machine without Secure Boot can take --loader ipxe instead",
      node: node.name.value.description)
  }

  private nonisolated(nonsending) func describeKeys(in root: any RootAccess) async -> String {
    let unknown = "may still admit a removed ssh key: "
    guard let overlay = record.overlay else { return unknown + "an image of NixOS has its keys built in" }
    do throws(CommandFailure) {
      let current = Set(node.access.allKeys.compactMap { Self.keyData(in: $0.value) })
      let removed = try Self.lines(ofArchive: await root.read(overlay)).filter { line in
        Self.keyData(in: line).map { !current.contains($0) } ?? false
      }
      guard !removed.isEmpty else { return "admits no removed ssh key" }
      return "still admits a removed ssh key: " + removed.map { "…" + $0.suffix(40) }.abridged()
    } catch {
      return unknown + error.message
    }
  }

  private static func lines(ofArchive bytes: [UInt8]) throws(CommandFailure) -> [String] {
    do throws(HostError) { return try OverlayArchive.lines(in: bytes) } catch { throw .environment(error) }
  }

  /// Returns the key itself from a line of authorized_keys, whose options and comment may differ.
  private static func keyData(in line: String) -> Substring? {
    line.split(whereSeparator: \.isWhitespace).first { $0.hasPrefix("AAAA") && $0.count > 64 }
  }
}
