internal import Artifacts
internal import CompanionLint
public import Diagnostics
public import FleetModel
internal import NodeFiles
internal import SystemdUnits
internal import UnitGraphs
public import UnitLint

/// What a build writes for a node's networkd, tmpfiles.d, sysusers.d and Podman, be it generated or a file of a service,
/// and the units among the files of its services.
public struct NodeCompanions: Sendable {
  @Indirect private var node: Node
  /// By the index of their sources, which no registry has.
  private var written: [(path: String, origin: Origin, bytes: [UInt8])] = []
  private var files: [CompanionFile] = []
  private var shippedUnits: ShippedUnitLint = .init()

  public init(of node: Node) { self.init(NodeFiles.artifacts(for: node, units: []).value ?? [], of: node) }

  init(_ artifacts: [Artifact], of node: Node) {
    self.node = node
    for artifact in artifacts {
      guard case .bytes(let bytes) = artifact.content, case let name = artifact.path.description,
        name.hasPrefix("files/"), case let path = String(name.dropFirst("files".count))
      else { continue }
      let source: SourceID = SourceID(index: UInt32(written.count))
      if let location = UnitSearchPath.Location(ofFile: path) {
        shippedUnits.addFile(at: location, bytes: bytes, source: source)
      } else if let file = CompanionFile(path: path, bytes: bytes, form: .installed, source: { source }) {
        files.append(file)
      } else {
        continue
      }
      written.append((path, artifact.origin, bytes))
    }
  }

  /// The number of files that are not units or their drop-ins.
  public var count: Int { files.count }

  /// The services that its Quadlets become.
  var units: [String] {
    let files: [CompanionFile] = self.files.filter(\.isQuadlet)
    guard !files.isEmpty else { return [] }
    return HostCompanions(files, among: CompanionSet(files, isOneHost: true)).entries.map(\.path)
  }

  /// Findings point to the line of the profile that a file comes from, and name the file's own line.
  public func findings(_ given: LintSettings) -> Report {
    guard !written.isEmpty else { return Report() }
    var settings: LintSettings = given
    settings.isInstalled = true
    // The node also has the accounts of its packages.
    settings.files = KnownFiles()
    settings.pathInProject = { _ in nil }
    if !given.isVersionGiven {
      settings.isVersionGiven = node.target.known != nil || node.target.systemdVersion.span != nil
      if settings.isVersionGiven { settings.systemdVersion = node.target.leastSystemdVersion }
    }
    let companions: HostCompanions = HostCompanions(files, among: CompanionSet(files, isOneHost: true))
    var report: Report = Report()
    for finding in companions.lint(settings).diagnostics { report.add(inProfile(finding)) }
    for finding in shippedUnits.findings(on: node, settings: settings) { report.add(inProfile(finding)) }
    return report
  }

  private func inProfile(_ found: Diagnostic) -> Diagnostic {
    var finding: Diagnostic = found
    finding.node = node.name.value.description
    (finding.span, finding.related, finding.isPath, finding.fix) = (node.name.span, [], false, nil)
    guard let span = found.span else { return finding }
    let (path, origin, bytes) = written[Int(span.source.index)]
    let line: Int = bytes.prefix(Int(span.start)).count { $0 == 0x0a } + 1
    finding.message = "line \(line) of \(path): \(found.message)"
    finding.span = origin.span ?? node.name.span
    return finding
  }
}
