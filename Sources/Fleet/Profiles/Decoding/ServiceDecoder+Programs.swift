internal import Diagnostics
internal import FleetModel
internal import YAMLSources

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
