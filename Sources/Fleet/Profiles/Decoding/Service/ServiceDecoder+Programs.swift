internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension ServiceDecoder {
  /// Returns the service's programs, sorted by name. Their payloads and sources are not read yet.
  func decodePrograms(of service: Name) -> [Program] {
    tree.namedEntries(in: ServiceKeys.program)
      .map { decodeProgram(named: $0.name, from: $0.node, of: service) }
      .sorted { $0.name.value < $1.name.value }
  }

  /// Returns one program, with the defaults for its executable, its path and its flake attribute.
  private func decodeProgram(named name: Sourced<Name>, from node: YAMLNode, of service: Name) -> Program {
    let source = node[ProgramKeys.source]
    let shippedPath = node[ProgramKeys.payload] ?? node[ProgramKeys.build]?[BuildKeys.output] ?? source
    let shippedFileName = shippedPath?.map { String($0.split(separator: "/").last ?? "") }
    let download = Download(of: node)
    let downloadedName = download.flatMap { download in
      download.isArchive || !Grammar.executable.accepts(download.fileName)
        ? nil : download.url.map { _ in download.fileName }
    }
    let executable =
      node[ProgramKeys.executable] ?? shippedFileName ?? downloadedName
      ?? Sourced(service.description, .standard("program.executable"))
    let defaultPath = TargetPath("/opt/\(service)/\(executable.value)") ?? .root
    // NixOS gets a source or a download as a package of the fleet's flake.
    let sourcePackage = (source ?? download?.url)?.map { _ in
      Program.FlakeAttribute(input: "self", attribute: "\(service)-\(name.value)")
    }
    return Program(
      name: name, executable: executable,
      path: node[ProgramKeys.path] ?? Sourced(defaultPath, .standard("program.path")),
      nix: node[ProgramKeys.nix] ?? sourcePackage, payload: nil)
  }
}
