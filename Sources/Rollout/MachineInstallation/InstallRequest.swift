internal import FleetModel
public import SecretStore

/// The choices of `imagegen install`.
public struct InstallRequest: Sendable {
  let out: String
  let secrets: SecretStores
  let pins: [String: String]
  let wiped: [String]
  let kexec: String?
  /// For machines that get their installer over ssh: a URL or a file of apt sources.
  public var mirror: String?
  public var jobs: Int = 1

  public init(out: String, secrets: SecretStores, pins: [String: String], wiped: [String], kexec: String?) {
    (self.out, self.secrets, self.pins, self.wiped, self.kexec) = (out, secrets, pins, wiped, kexec)
  }

  /// The file with a fleet's pinned host keys.
  func pins(of fleet: Name) -> String { "\(secrets.folder(of: fleet).path)/\(HostKeyPins.name)" }
}
