internal import Diagnostics

/// The fleet for a user's flake: a node for each of its configurations.
public struct OwnFlakeStarter {
  /// In order of name.
  public private(set) var nodes: [(name: String, configuration: String)] = []
  /// Configurations that Nix's command line or a profile cannot name.
  public let leftOut: [String]

  public init(configurations: [String]) {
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
        NewFleet.File("nodes", $0.name, Self.text(of: $0.name, $0.configuration))
      }
  }

  private static func text(of name: String, _ configuration: String) -> String {
    """
    node: \(ProfileText.scalar(name))\(name == configuration ? "" : "\nconfiguration: " + ProfileText.scalar(configuration))
    # Unless `ssh root@\(name)` reaches it:
    # access: {ssh: \(name).example.internal, user: root}
    # services: [etcd]

    """
  }
}
