internal import Diagnostics
internal import FleetModel
public import NodeConnections

/// The fleet for a user's flake: a node for each of its configurations.
public struct OwnFlakeStarter {
  /// In order of name.
  public private(set) var nodes: [(name: String, configuration: String)] = []
  /// Configurations that Nix's command line or a profile cannot name.
  public let leftOut: [String]
  private let logins: [String: RemoteHost]

  /// - Parameter logins: What the flake says of each configuration; a part that it does not say is empty.
  public init(configurations: [String], logins: [String: RemoteHost]) {
    self.logins = logins
    let isUsable = { (name: String) in
      !name.isEmpty
        && name.unicodeScalars.allSatisfy {
          $0 != "\"" && ![.control, .format].contains($0.properties.generalCategory)
        }
    }
    leftOut = configurations.filter { !isUsable($0) }
    var taken = Set(configurations)
    for configuration in configurations.filter(isUsable) {
      let stem = ProfileText.name(like: configuration, stem: "node")
      var (name, number) = (stem, 1)
      while name != configuration, !taken.insert(name).inserted {
        number += 1
        name = "\(stem)-\(number)"
      }
      nodes.append((name, configuration))
    }
    nodes.sort { $0.name < $1.name }
  }

  /// - Parameter flake: The way from the fleet's directory to the flake's.
  public func files(fleet: String, flake: String) -> [NewFleet.File] {
    let text = """
      # The machines of your flake, for `imagegen deploy \(fleet)`. Delete those in nodes/ that it should leave alone.
      fleet: {schema: 1, name: \(fleet), imagegen: \(ToolVersion.number)}
      flake: \(ProfileText.scalar(flake))

      # To keep the majority of a cluster, name its voters, and add the service to these nodes:
      #   groups: {etcd: {service: etcd, voters: [\(nodes.prefix(3).map(\.name).joined(separator: ", "))]}}
      # Then say in services/etcd.yaml when a node is ready:
      #   service: etcd
      #   existing-unit: etcd.service
      #   ports: {client: {tcp: 2379}}
      #   health: {ready: {http: client, path: /health, quorum: etcd}}

      """
    return [.fleet(text)]
      + nodes.map {
        NewFleet.File("nodes", $0.name, profile(of: $0.name, $0.configuration))
      }
  }

  private func profile(of name: String, _ configuration: String) -> String {
    let login: RemoteHost? = logins[configuration]
    // A name with dots is an address already.
    let isAddress = { (text: String) -> Bool in DomainName(text) != nil || IPAddress(text) != nil }
    let host: String? = [
      login?.destination.lowercased(),
      configuration.contains(".") && configuration.last?.isLetter == true ? configuration : nil,
    ]
    .compactMap(\.self).first(where: isAddress)
    let parts: [String] = [
      host.map { "ssh: " + ProfileText.scalar($0) },
      login.flatMap { AccountName($0.user) }.map { "user: " + ProfileText.scalar("\($0)") },
      login?.port.flatMap { (1...65535).contains($0) ? "port: \($0)" : nil },
      login?.jump.map { "jump: " + ProfileText.scalar($0) },
    ].compactMap(\.self)
    let access: String =
      parts.isEmpty
      ? "# Unless `ssh root@\(name)` reaches it:\n# access: {ssh: \(name).example.internal, user: root}"
      : (host == nil ? "# imagegen has found no address. Unless its name is one, add `ssh: ADDRESS`:\n" : "")
        + "access: {\(parts.joined(separator: ", "))}"
    return """
      node: \(ProfileText.scalar(name))\(name == configuration ? "" : "\nconfiguration: " + ProfileText.scalar(configuration))
      \(access)
      # services+: [etcd]

      """
  }
}
