internal import YAMLSources

/// Help for what people write who come from Docker and compose files.
enum ContainerHabits {
  static let compose: String = "compose files are not supported; write a service for each container"

  private static let volumes: String = "use the service's `state`, as in `state: {data: {at: /data}}`"
  private static let mapping: String =
    "write `ports: {NAME: {tcp: NUMBER}}` with the port on which the service listens: no port is mapped, not even a container's"

  /// - Parameter title: That of the mapping's schema.
  static func help(forUnknown key: String, in title: String) -> String? {
    title == ContainerKeys.title
      ? inContainer(key) : title == ServiceKeys.document.title ? inService(key) : nil
  }

  private static func inContainer(_ key: String) -> String? {
    switch key {
    case "rootless": "rootless Podman is not supported; set `user` to run the container without root"
    case "pod", "pods":
      "pods are not supported; write a service for each container, as they share the host's network"
    case "network", "networks", "ports", "publish":
      "networks between containers are not supported; they share the host's, so name its ports in the service's `ports`"
    case "compose": compose
    case "volumes": volumes
    case "image": "use `from`"
    case "args":
      "give each `ARG` a default in the Dockerfile, or build the image yourself and name it in `archive`"
    case "command", "environment", "state": "move it out of `container`: it is a key of the service"
    default: nil
    }
  }

  private static func inService(_ key: String) -> String? {
    switch key {
    case "image": "write `container: {from: IMAGE}`, which needs no program and no command"
    case "build": "write `container: {build: DIRECTORY}` for a Dockerfile, or move it into a program"
    case "entrypoint": "move it into `container`"
    case "volumes": volumes
    case "depends_on": "use `requires`"
    case "env_file": "use `environment`, with {secret-value: NAME} for a secret"
    case "healthcheck": "use `health`, as in `health: {ready: {command: [redis-cli, ping]}}`"
    case "restart": "move it into `start`; the default is `always`"
    default: nil
    }
  }

  /// For a value that its key does not take.
  static func help(for node: YAMLNode, of key: String) -> String? {
    switch key {
    case "container": "write `container: {from: IMAGE}`, or `container: {build: DIRECTORY}`"
    case "ports" where node.elements.contains { $0.scalarText?.contains(":") == true }: mapping
    case "environment" where !node.elements.isEmpty: "write `environment: {NAME: VALUE}`"
    case "command" where node.scalarText?.contains(" ") == true:
      "write one item for each word, as in `command: [WORD, WORD]`"
    case "tcp" where node.scalarText?.contains(":") == true: mapping
    default: nil
    }
  }

  /// A size, which is all that the short form of a state directory has.
  static let stateSize: ScalarType = ScalarType(
    Grammar.size.scalarType.expected, pattern: Grammar.size.scalarType.pattern,
    help: { (text: String) -> String? in
      text.hasPrefix("/") ? "write `{at: \(text)}` for its path in a container" : nil
    }, accepts: Grammar.size.accepts)
}
