internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// `first-boot`.
extension NodeSchema {
  static let firstBoot = ObjectSchema(
    "first-boot steps",
    [
      Field(
        "enable", .scalar(Grammar.boolean), "Whether the node has first-boot units.", default: .value("true"),
        example: "false"),
      Field(
        "executable", .scalar(Grammar.path), "Path of the executable on the node.",
        default: .described(
          "`imagegen-install` in `/run/current-system/sw/bin` on NixOS, else in `/usr/local/bin`"),
        effect: .firstBoot, example: "/opt/mycloud/imagegen-install"),
      Field(
        "state-directory", .scalar(Grammar.fileName), "Directory for marker files, inside /var/lib.",
        default: .value("first-boot-automation"), effect: .firstBoot, example: "first-boot"),
      Field(
        "cluster-health", .scalar(Grammar.boolean), "Whether to check every endpoint at the end.",
        default: .value("true"), effect: .firstBoot, example: "false"),
      Field(
        "cluster-health-timeout", .scalar(Grammar.limit), "Timeout for the cluster health check.",
        default: .value("5min"), effect: .clusterHealth, example: "10min"),
    ])
}

extension NodeSettings {
  var firstBoot: FirstBoot {
    let node = tree["first-boot"] ?? YAMLNode(content: .mapping([]), span: tree.span)
    let path =
      tree["target"]?["distribution"] == nil
      ? "/run/current-system/sw/bin/imagegen-install" : "/usr/local/bin/imagegen-install"
    return FirstBoot(
      isEnabled: node.boolean("enable", default: true, named: "first-boot.enable"),
      stateDirectory: node.text("state-directory")
        ?? Sourced("first-boot-automation", .standard("first-boot.state-directory")),
      executable: node.sourced("executable", TargetPath.init)
        ?? Sourced(TargetPath(path) ?? .root, .standard("first-boot.executable")),
      clusterHealth: node.boolean("cluster-health", default: true, named: "first-boot.cluster-health"),
      clusterHealthTimeout: node.sourced(
        "cluster-health-timeout", TimeSpan.init, default: .seconds(300),
        named: "first-boot.cluster-health-timeout"))
  }
}
