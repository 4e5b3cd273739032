public import DebianInstallation
internal import DiskGuard
internal import FleetModel
public import SecretStore

/// The choices of `imagegen install`.
public struct InstallRequest: Sendable {
  let out: String
  let secrets: SecretStores
  let pins: [String: String]
  let wiped: [String]
  let kexec: String?
  /// For machines that get their installer over ssh.
  public var root = RootOptions()
  public var jobs: Int = 1

  public init(out: String, secrets: SecretStores, pins: [String: String], wiped: [String], kexec: String?) {
    (self.out, self.secrets, self.pins, self.wiped, self.kexec) = (out, secrets, pins, wiped, kexec)
  }

  /// The disks of a waiting machine that `--wipe` names.
  func terms(for node: Node) -> WipeTerms {
    WipeTerms(
      named: node.machineDisks.filter { $0.keep == nil && wiped.contains(where: $0.isCalled) }.map(
        \.name.value))
  }

  /// Their devices, by which every form of the rule for wiping knows them.
  func namedDevices(of node: Node) -> String {
    let named: [Name] = terms(for: node).named
    return node.machineDisks.filter { named.contains($0.name.value) }.map { "\($0.device.value)\n" }.joined()
  }

  /// The file with a fleet's pinned host keys.
  func pins(of fleet: Name) -> String { "\(secrets.folder(of: fleet).path)/\(HostKeyPins.name)" }
}
