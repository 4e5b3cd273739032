internal import Diagnostics
public import FleetModel
internal import Host
internal import SecretStore

/// The certificate of a person or an application: `keys/client.NAME.CA.crt`. No profile lists them; those in the store are
/// renewed like the certificates of nodes.
public struct ClientCertificate: Hashable, Sendable {
  private let name: Name
  private let authority: Name

  /// Names a client, and the CA that signs for it.
  public init(_ name: Name, authority: Name) {
    self.name = name
    self.authority = authority
  }

  private init?(_ file: SecretFile) {
    let parts = file.name.split(separator: ".").map(String.init)
    guard parts.count == 4, parts[0] == "client", parts[3] == "key", let name = Name(parts[1]),
      let authority = Name(parts[2])
    else { return nil }
    self.init(name, authority: authority)
  }

  /// The requested clients and those in the store, as the certificates of the directory `keys`.
  static func all(_ requested: [ClientCertificate], in folder: SecretFolder) throws(HostError) -> NodeSecrets?
  {
    let clients = Set(requested + (try folder.files(in: SecretFile.keys)).compactMap(ClientCertificate.init))
    let requests = clients.map { client in
      CertificateRequest(
        authority: client.authority, name: "client.\(client.name).\(client.authority)", usages: [.client],
        names: [client.name.description], addresses: [])
    }
    let origin = Origin.standard("client")
    return Name(SecretFile.keys).map { keys in
      NodeSecrets(
        node: Sourced(keys, origin),
        certificates: requests.sorted { $0.name < $1.name }.map { Sourced($0, origin) },
        secrets: [], hasHostKey: false)
    }
  }
}
