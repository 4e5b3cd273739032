import Diagnostics
import FleetModel
import Host
import Testing

@testable import Profiles

/// A small fleet that a test writes: one service, and nodes with what matters to it.
struct WrittenFleet {
  /// What was said of the fleet as a whole.
  let report: Report

  /// - Parameters:
  ///   - networks: the value of `networks`.
  ///   - ports: the service's, as `{api: {tcp: 80}}`.
  ///   - text: what the service's file says, with references.
  ///   - nodes: each node's file without its name.
  ///   - fleet: more of fleet.yaml.
  ///   - service: more of the service's file.
  init(
    networks: String, ports: String, text: String, nodes: [String: String], fleet: String = "",
    service: String = ""
  ) throws {
    let work = try HostFile.makeTemporaryDirectory(prefix: "imagegen-profiles")
    defer { try? HostFile.removeTree(work) }
    var files = [
      "fleet.yaml": """
      fleet: {schema: 1, name: own, domain: own.internal, imagegen: 0.6.0}
      release: {version: 1.0.0, sequence: 1, epoch: 2025-12-12}
      networks: \(networks)
      \(fleet)
      """,
      "services/app.yaml": """
      service: app
      program: {server: {path: /usr/bin/app}}
      command: [{program: server}]
      ports: \(ports)
      files: {config: {json: \(text)}}
      \(service)
      """,
    ]
    for (name, text) in nodes { files["nodes/\(name).yaml"] = "node: \(name)\nservices: [app]\n\(text)" }
    for (path, text) in files {
      let folder = path.split(separator: "/").dropLast().joined(separator: "/")
      try HostFile.makeDirectories(work + "/" + folder, mode: 0o755)
      try HostFile.write(Array((text + "\n").utf8), to: work + "/" + path, mode: 0o644)
    }
    var registry = SourceRegistry()
    let loaded = ProfileLoader.load(folder: work, registry: &registry)
    let resolved = FleetResolution.resolve(try #require(loaded.value))
    var report = loaded.report
    report.merge(resolved.report)
    self.report = report
    let context = try #require(resolved.value, "\(report.diagnostics.map(\.message))")
    // Nodes are read again when they are resolved.
    nodesByName = Dictionary(
      uniqueKeysWithValues: nodes.keys.compactMap(Name.init).map { name in
        (name.description, NodeResolution.resolve(name, in: context))
      })
  }

  private let nodesByName: [String: Checked<ResolvedNode>]

  /// A node in which nothing is wrong.
  func node(_ name: String) throws -> Node {
    let checked = try #require(nodesByName[name])
    #expect(checked.report.diagnostics.map(\.message) == [])
    return try #require(checked.value).node
  }

  /// Returns the findings about the fleet and one of its nodes.
  func diagnostics(for name: String) -> [Diagnostic] {
    report.diagnostics + (nodesByName[name]?.report.diagnostics ?? [])
  }

  /// What is said of a node.
  func messages(_ name: String) -> [String] { diagnostics(for: name).map(\.message) }

  /// A text in the service's file on a node.
  func text(_ key: String, on name: String) throws -> String {
    let file = try #require(try node(name).services.first?.files.first)
    guard case .json(.table(let entries, _)) = file.content,
      case .text(let text)? = entries.first(where: { $0.key.value == key })?.value
    else { return "" }
    return text.value
  }
}
