public import Artifacts
import Bundles
public import Diagnostics
import Encodings
public import FleetModel
import NodeUnits
import SecretStore
public import SystemdUnits

/// The plain files of a node: units, configuration for hosts without NixOS, and what is handed over
/// beside the system because no store may hold it.
public enum NodeFiles {
  /// `units/`, `files/`, `extra-files/` and `disk-keys/`, as far as the node asks for them, in order of path.
  ///
  /// - Parameter units: What `NodeUnits` made of the node, for callers that have it already.
  public static func artifacts(for node: Node, units: [UnitFile]) -> Checked<[Artifact]> {
    var collector = Collector(node: node)
    if node.outputs.contains(.units) { collector.add(units) }
    if node.outputs.contains(.files) { collector.addConfiguration() }
    collector.addSecrets()
    if node.outputs.contains(.extraFiles) { collector.addPrivateSettings() }
    return Checked(collector.artifacts.sorted { $0.path < $1.path }, collector.report)
  }

  /// The same with the node's units made on the way, what they report included.
  public static func artifacts(for node: Node) -> Checked<[Artifact]> {
    let units = NodeUnits.units(for: node)
    var checked = artifacts(for: node, units: units.value ?? [])
    checked.report.merge(units.report)
    return checked
  }

  /// The files of `units/` alone.
  static func artifacts(ofUnits units: [UnitFile], on node: Node) -> [Artifact] {
    var collector = Collector(node: node)
    collector.add(units)
    return collector.artifacts
  }

  /// The files that a service's twin needs in place of the release's, by their paths in the release.
  public static func replacements(for twin: Twin, of service: Service, on node: Node) -> [String: [UInt8]] {
    let contents = { (service: Service) -> [String: [UInt8]] in
      var collector: Collector = Collector(node: node)
      collector.addFiles(of: service)
      return collector.artifacts.reduce(into: [:]) {
        if case .bytes(let bytes) = $1.content {
          $0[String($1.path.description.trimmingPrefix("files/"))] = bytes
        }
      }
    }
    let own: [String: [UInt8]] = contents(service)
    return contents(twin.service).filter { own[$0.key] != $0.value }
  }

  /// What each of the node's artifacts with the content `.secret` is.
  public static func secrets(of node: Node) -> [ArtifactPath: SecretReference] {
    var collector = Collector(node: node)
    collector.addSecrets()
    return collector.secrets
  }

  /// The bytes of the node's `cluster-config.json`; `nil` where its fleet has none.
  public static func clusterConfig(of node: Node) -> [UInt8]? {
    node.clusterConfig.map { ClusterConfigDocument(node: node, config: $0).bytes }
  }
}

/// Artifacts in the making.
private struct Collector {
  let node: Node
  private(set) var artifacts: [Artifact] = []
  private(set) var secrets: [ArtifactPath: SecretReference] = [:]
  private(set) var report = Report()

  init(node: Node) { self.node = node }

  mutating func add(_ units: [UnitFile]) {
    for unit in units {
      let start = unit.directives(in: "Service").first { $0.key == "ExecStart" }
      add(
        "units", "/" + unit.name, kind: .unit, .bytes(Array(unit.text.utf8)),
        start?.origin ?? .standard("units"))
    }
    guard !node.target.isNixOS else { return }
    let dropIns: Checked<[UnitFile]> = NodeUnits.dropIns(for: node)
    report.merge(dropIns.report)
    for (unit, dropIn) in zip(node.services.compactMap(\.existingUnit), dropIns.value ?? []) {
      add("units", "/" + dropIn.name, kind: .unit, .bytes(Array(dropIn.text.utf8)), unit.origin)
    }
    // An empty file masks a unit, as a link to /dev/null does.
    var masked: Set<String> = []
    for unit in node.services.flatMap(\.replacedUnits) where masked.insert(unit.value).inserted {
      add("units", "/" + unit.value, kind: .unit, .bytes([]), unit.origin)
    }
  }

  mutating func addFiles(of service: Service) {
    for file in service.files {
      let content = ConfigurationContent.bytes(of: file.content)
      report.merge(content.report)
      guard let bytes = content.value else { continue }
      guard !file.isMadeOnNode else {
        let recipe: [UInt8] = ConfigurationContent.recipe(of: file, with: bytes).bytes
        add(
          "files", "/" + FileRecipe.path(of: file.path.value.relative), mode: 0o600, kind: .configuration,
          .bytes(recipe), file.path.origin)
        continue
      }
      add(
        "files", file.path.description, mode: file.mode.bits, kind: kind(of: file.content), .bytes(bytes),
        file.path.origin)
    }
    if let launcher = ContainerLauncher(service) {
      add(
        "files", launcher.path.description, mode: 0o755, kind: .configuration,
        .bytes(Array(launcher.text.utf8)),
        service.container?.origin ?? service.name.origin)
    }
    if let file = service.environmentFile {
      let content = ConfigurationContent.environment(file.entries)
      report.merge(content.report)
      add(
        "files", file.path.description, mode: file.mode.bits, kind: .environment,
        .bytes(content.value ?? []), file.path.origin)
    }
  }

  mutating func addConfiguration() {
    for service in node.services { addFiles(of: service) }
    if !node.target.isNixOS { addPathEntries() }
    if node.hasFirstBootPlan {
      var steps = FirstBootText(node: node)
      let bytes = steps.bytes()
      report.merge(steps.report)
      add(
        "files", NodeUnits.firstBootFile, kind: .configuration, .bytes(bytes),
        node.firstBoot.isEnabled.origin)
    }
    for file in SystemFiles(node: node).files(&report) {
      let text = file.interpreter + ConfigurationContent.comment + file.lines.joined(separator: "\n") + "\n"
      add("files", file.path, mode: file.mode, kind: .configuration, .bytes(Array(text.utf8)), file.origin)
    }
  }

  /// Adds a file that describes each directory, link and absent path, and the recipe for the name of the time zone.
  private mutating func addPathEntries() {
    for entry in node.pathEntries {
      let description = JSONValue.object(["is": .string(entry.summary)]).pretty
      add(
        "files", entry.pathInRelease.description, kind: .configuration, .bytes(description), entry.path.origin
      )
    }
    if let (path, recipe) = node.timeZoneRecipe, let origin = node.timeZone?.origin {
      add("files", path.description, kind: .configuration, .bytes(recipe.bytes), origin)
    }
  }

  mutating func addSecrets() {
    for delivery in node.deliveries where node.outputs.contains(.extraFiles) {
      add(delivery.reference, "extra-files", delivery.path.map(\.description), mode: delivery.mode.bits)
    }
    guard node.outputs.contains(node.target.isNixOS ? .nixos : .netboot) else { return }
    // Passphrases of disks go to the installer's memory, and never to the node's own files.
    for passphrase in node.diskSecrets {
      guard let reference = node.installerReference(for: passphrase) else { continue }
      add(reference, "disk-keys", passphrase.secret.map { "/\($0)" }, mode: 0o600)
    }
  }

  /// Several services may read one file, an authority's certificate for example: it comes once.
  private mutating func add(
    _ secret: SecretReference, _ folder: String, _ path: Sourced<String>, mode: UInt16
  ) {
    guard SecretSource(secret, of: node.name.value) != nil else { return }
    if let place = ArtifactPath(folder + path.value), secrets.updateValue(secret, forKey: place) == secret {
      return
    }
    add(folder, path.value, mode: mode, kind: kind(of: secret), .secret, path.origin)
  }

  /// What comes from the profiles, and is for root alone.
  mutating func addPrivateSettings() {
    if let password = node.access.consolePassword, let hash = password.hash {
      add(
        "extra-files", password.path.description, mode: 0o600, kind: .secret,
        .bytes(Array((hash.value + "\n").utf8)), hash.origin)
    }
    guard let config = node.clusterConfig, let bytes = NodeFiles.clusterConfig(of: node) else { return }
    add(
      "extra-files", config.path.description, mode: 0o600, kind: .configuration, .bytes(bytes),
      config.path.origin)
  }

  private mutating func add(
    _ folder: String, _ path: String, mode: UInt16 = 0o644, kind: ArtifactKind, _ content: Artifact.Content,
    _ origin: Origin
  ) {
    guard let place = ArtifactPath(folder + path) else {
      report.add(
        Diagnostic(
          NodeFileRules.unusablePath, "`\(path)` cannot be written to `\(folder)`", at: origin.span,
          help: "choose a shorter file path", node: node.name.value.description))
      return
    }
    artifacts.append(Artifact(place, mode: mode, kind: kind, content: content, origin: origin))
  }

  private func kind(of content: ConfigurationFile.Content) -> ArtifactKind {
    if case .environment = content { .environment } else { .configuration }
  }

  private func kind(of reference: SecretReference) -> ArtifactKind {
    switch reference {
    case .certificate, .authorityCertificate, .givenCertificate: .certificate
    case .hostPublicKey, .clusterConfig: .configuration
    case .secret, .passphrase, .certificateKey, .givenKey, .variables, .hostKey: .secret
    }
  }
}
