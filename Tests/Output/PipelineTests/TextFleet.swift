import Archives
import Artifacts
import DebianInstallation
import Diagnostics
import Digests
import FleetModel
import Host
import NetbootEmission
import NodeDescriptions
import Testing

@testable import Pipeline
@testable import Profiles

/// A fleet that a test writes into the directory `own`, with all that a build makes of its node01.
struct TextFleet {
  let findings: [Diagnostic]
  /// The content of each file, by path. Empty after an error.
  private(set) var outputs: [String: String] = [:]
  private(set) var description: NodeDescription?
  private(set) var model: (fleet: Fleet, node: Node)?
  /// Whether `publish` says that the node will not install itself.
  private(set) var hasObstacle = false
  private let registry: SourceRegistry

  init(_ files: [String: String]) throws {
    let work = try HostFile.makeTemporaryDirectory(prefix: "imagegen-pipeline")
    defer { try? HostFile.removeTree(work) }
    for (path, text) in files {
      let folder = path.split(separator: "/").dropLast().joined(separator: "/")
      try HostFile.makeDirectories(work + "/" + folder, mode: 0o755)
      try HostFile.write(Array((text + "\n").utf8), to: work + "/" + path, mode: 0o755)
    }
    if files.values.contains(where: { $0.contains("source:") }) {
      for words in [["init"], ["add", "."]] { _ = try HostProgram.run(["git"] + words, directory: work) }
    }
    var registry = SourceRegistry()
    let loaded = ProfileLoader.load(folder: work + "/own", registry: &registry)
    self.registry = registry
    var report = loaded.report
    let resolved = loaded.value.map(FleetLoading.load)
    report.merge(resolved?.report ?? Report())
    var artifacts: [Artifact] = []
    if let context = resolved?.value, !report.hasErrors {
      let none = BuildEnvironment.none
      let environment = BuildEnvironment(
        toolVersion: "", signing: none.signing, frame: { _, _, _ in 1 }, fingerprint: none.fingerprint,
        text: none.text,
        place: none.place)
      let built = NodeBuilding.build(
        try #require(Name("node01")), in: context, inputs: .zero, environment: environment)
      report.merge(built.report)
      if let products = built.value {
        var gathering = FleetGathering(context.fleet)
        gathering.add(products.node)
        let flake = gathering.flake(for: context.fleet)
        report.merge(flake.report)
        artifacts = products.tree.artifacts + products.flake + (flake.value ?? [])
        model = (context.fleet, products.node)
        description = products.description
      }
    }
    findings = report.sorted
    // A description only repeats what the other files do.
    let descriptions = [NodeDescription.fileName] + OutputFile.releaseDescriptions
    for artifact in artifacts where !descriptions.contains(OutputFile.name(of: artifact.path.description)) {
      outputs[artifact.path.description] = Self.text(of: artifact)
    }
    if let node = model?.node {
      let secrets = NodeBuilding.secrets(of: node)
      for (path, secret) in secrets { outputs[path.description]? += "\(secret)" }
    }
    guard let node = model?.node, node.outputs.contains(.netboot) else { return }
    let system = DebianSystem.of(node)
    hasObstacle = !system.report.diagnostics.isEmpty
    let payload = DebianSystem.Payload(root: (digest: .zero, size: 0))
    outputs["installation"] = system.value.map { "\($0.members(payload))" }
  }

  /// A fleet of one Debian node that runs the service `app`.
  init(service: String, node: String = "") throws {
    try self.init([
      "own/fleet.yaml": """
      fleet: {schema: 1, name: own, imagegen: 0.6.0}
      release: {version: 1.0.0, sequence: 1, epoch: 2025-12-12}
      networks: {lan: {cidr: 10.1.0.0/24}, six: {cidr: "fd00::/64"}}
      authorities: {cluster: {}}
      secrets: {db: {kind: password}}
      defaults:
        target: {distribution: debian, version: "12"}
        addresses: {lan: 10.1.0.11}
        services: [app]
        outputs: [units, files, extra-files]
      """,
      "own/services/app.yaml": """
      service: app
      program: {server: {path: /usr/bin/app}}
      ports: {http: {tcp: 8080, from: [clients]}}
      credentials: {password: {secret: db}, tls: {certificate: cluster}}
      \(service.hasPrefix("command:") ? "" : "command: [{program: server}, -v]")
      \(service)
      """,
      "own/nodes/node01.yaml": "node: node01\n" + node,
    ])
  }

  var codes: [String] { findings.map(\.code.description) }

  /// Whether a finding points into the file whose name ends so.
  func isIn(_ name: String, _ finding: Diagnostic) -> Bool {
    finding.span.flatMap { registry.path(of: $0.source) }?.hasSuffix(name) ?? false
  }

  private static func text(of artifact: Artifact) -> String {
    let mode = artifact.mode == 0o644 ? "" : "mode \(artifact.mode)\n"
    switch artifact.content {
    case .bytes(let bytes): return mode + String(decoding: bytes, as: UTF8.self)
    case .file(_, let digest, _), .hardLink(_, let digest, _): return mode + digest.description
    case .secret: return mode
    case .link(let path): return mode + path
    case .concatenation(let pieces):
      return pieces.map { piece in
        switch piece {
        case .bytes(let bytes): SHA256.digest(of: bytes).description
        case .padded(_, let digest, _), .frame(let digest, _): digest.description
        case .run(let run): run.identity.description
        }
      }.joined()
    }
  }
}
