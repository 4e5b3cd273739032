internal import FleetModel

/// The fleet for a user's flake: a node for each of its configurations.
struct OwnFlakeStarter {
  /// In order of name.
  private(set) var nodes: [(name: String, configuration: String)] = []
  /// Configurations that Nix's command line or a profile cannot name.
  let leftOut: [String]

  init(configurations: [String]) {
    let isUsable = { (name: String) in
      !name.isEmpty
        && name.unicodeScalars.allSatisfy {
          $0 != "\"" && ![.control, .format].contains($0.properties.generalCategory)
        }
    }
    leftOut = configurations.filter { !isUsable($0) }
    var taken = Set(configurations)
    for configuration in configurations.filter(isUsable) {
      let stem = Self.name(like: configuration)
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
  func files(fleet: String, flake: String) -> [(path: String, text: String)] {
    let text = """
      # The machines of your flake, for `imagegen deploy \(fleet)`. Delete those in nodes/ that it should leave alone.
      fleet: {schema: 1, name: \(fleet), imagegen: 0.2.0}
      flake: \(Self.scalar(flake))

      # To keep the majority of a cluster, name its voters, and add the service to these nodes:
      #   groups: {etcd: {service: etcd, voters: [\(nodes.prefix(3).map(\.name).joined(separator: ", "))]}}
      # Then say in services/etcd.yaml when a node is ready:
      #   service: etcd
      #   existing-unit: etcd.service
      #   ports: {client: {tcp: 2379}}
      #   health: {ready: {http: client, path: /health, quorum: etcd}}

      """
    return [("fleet.yaml", Starter.editorLine + text)]
      + nodes.map {
        ("nodes/\($0.name).yaml", Starter.nestedEditorLine + Self.text(of: $0.name, $0.configuration))
      }
  }

  private static func text(of name: String, _ configuration: String) -> String {
    """
    node: \(scalar(name))\(name == configuration ? "" : "\nconfiguration: " + scalar(configuration))
    # Unless `ssh root@\(name)` reaches it:
    # access: {ssh: \(name).example.internal, user: root}
    # services: [etcd]

    """
  }

  private static func name(like text: String) -> String {
    guard Name(text) == nil else { return text }
    let words = text.lowercased().prefix(50).split { !$0.isASCII || !($0.isLetter || $0.isNumber) }
    return ((words.first?.first?.isLetter == true ? [] : ["node"]) + words).joined(separator: "-")
  }

  /// Text that YAML reads as itself.
  private static func scalar(_ text: String) -> String {
    let isPlain =
      text != "null" && text.split(separator: "/").allSatisfy { $0 == ".." || Name(String($0)) != nil }
    return isPlain ? text : "'" + text.replacing("'", with: "''") + "'"
  }
}
