internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// `program`.
extension ServiceSchema {
  static let program = ObjectSchema(
    "a program",
    [
      Field(
        "nix", .scalar(Grammar.flakeAttribute),
        "Flake attribute on NixOS. self# refers to packages that the fleet's flake builds from payloads.",
        effect: .nixosAlternative, example: "self#store"),
      Field(
        "payload", .scalar(Grammar.relativePath),
        "File to include in bundles, or a directory that contains the executable and what it needs.",
        effect: .outputs([.bundle, .nixos]), example: "payloads/store"),
      Field(
        "sha256", .scalar(Grammar.digest),
        "SHA-256 digest of that file. For a directory, `check` prints the digest of all its files.",
        example: "22b91f68c498f379df16f4440cf583d81d9898744e206c70a7c72366a1ef2613"),
      Field(
        "path", .scalar(Grammar.path),
        "Path on the node. NixOS has a link there, except in its own directories.",
        default: .described("`/opt/SERVICE/EXECUTABLE`"), example: "/usr/bin/store"),
      Field(
        "executable", .scalar(Grammar.executable),
        "File name of the executable, or its path in the payload's directory.",
        default: .described("the payload's file name, else the service name"), example: "store-server"),
    ])
}

extension ServiceDecoder {
  func programs(of service: Name) -> [Program] {
    tree.named("program").map { name, node in
      let payload = node.text("payload")
      let fileName = payload.map { String($0.value.split(separator: "/").last ?? "") }
      let executable =
        node.text("executable") ?? payload?.map { _ in fileName ?? "" }
        ?? Sourced(service.description, .standard("program.executable"))
      let standardPath = TargetPath("/opt/\(service)/\(executable.value)")
      let path =
        node.sourced("path", TargetPath.init) ?? standardPath.map { Sourced($0, .standard("program.path")) }
      let attribute = node.sourced("nix") { text -> Program.FlakeAttribute? in
        let parts = text.split(separator: "#").map(String.init)
        return parts.count == 2 ? Program.FlakeAttribute(input: parts[0], attribute: parts[1]) : nil
      }
      return Program(
        name: name, executable: executable, path: path ?? Sourced(.root, .standard("program.path")),
        nix: attribute,
        payload: nil)
    }.sorted { $0.name.value < $1.name.value }
  }
}
