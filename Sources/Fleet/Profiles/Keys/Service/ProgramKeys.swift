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
        "source", .scalar(Grammar.sourcePath),
        "File or directory in the git repository, relative to the fleet's directory. Nodes get the files that git tracks.",
        effect: .outputs([.bundle, .nixos]), example: "../.."),
      build,
      Field(
        "exclude", .list(.scalar(Grammar.innerPath), minimum: 0),
        "Files and directories of the source, or of the output of `build`, that nodes do not get.",
        effect: .outputs([.bundle, .nixos]), example: "[tests, docs]"),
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
        "File name of the executable, or its path in the directory of the source or payload.",
        default: .described("the file name of the source, output or payload, else the service name"),
        example: "store-server"),
    ])
}

extension ServiceDecoder {
  func programs(of service: Name) -> [Program] {
    tree.named("program").map { name, node in
      let source = node.text("source")
      let payload = node.text("payload") ?? node["build"]?.text("output") ?? source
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
      // NixOS gets a source as a package of the fleet's flake.
      let own = source?.map { _ in
        Program.FlakeAttribute(input: "self", attribute: "\(service)-\(name.value)")
      }
      return Program(
        name: name, executable: executable, path: path ?? Sourced(.root, .standard("program.path")),
        nix: attribute ?? own,
        payload: nil)
    }.sorted { $0.name.value < $1.name.value }
  }
}
