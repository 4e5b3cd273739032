public import DebianInstallation
internal import DiskGuard
package import FleetModel
internal import Host
internal import NodeConnections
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
  /// The systems of a fleet with `flake`.
  package var ownSystems: OwnSystems?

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

  /// Pins the key that the installed system has. A generated NixOS has the store's, and any other system the given one.
  func pin(_ node: Node, installedWith key: String) throws(SecretError) {
    let (store, host) = (secrets.folder(of: node.fleet), HostKeyPins.Host(node))
    try store.locked(patience: 60) { () throws(SecretError) in
      do throws(HostError) {
        if node.installMethod == .ownInstaller || node.ownConfiguration != nil {
          try HostKeyPins.write(key, of: host, in: store)
        } else if node.deliveries.contains(where: { $0.reference == .hostKey }) {
          try HostKeyPins.write(installed: host, in: store)
        }
      } catch {
        throw .host(error)
      }
    }
  }

  /// The file with a fleet's pinned host keys.
  package func pins(of fleet: Name) -> String { "\(secrets.folder(of: fleet).path)/\(HostKeyPins.name)" }
}
