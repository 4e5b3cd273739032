internal import Artifacts
internal import Diagnostics
internal import FleetModel
internal import Host
internal import Pipeline
internal import Profiles
internal import SecretStore

/// Plain secrets of the previous results that may exist nowhere else. A build loses none of them.
struct LastCopies: Sendable {
  /// In the directory of all results.
  private static let shelf = ".last-copies"

  /// `NODE/PATH` of those that stay in their place, because the store has nothing to put there.
  private var kept: [String] = []
  /// Those that the new results replace or lack.
  private var displaced: [String: [UInt8]] = [:]

  init() {}

  /// Makes the copies that an earlier version has kept in this directory of results ignore themselves in git.
  static func hideFromGit(in outputDirectory: String) throws(HostError) {
    let directory = "\(outputDirectory)/\(shelf)"
    if try HostFile.status(directory)?.kind == .directory { try IgnoreFile.ignoreContent(of: directory) }
  }

  /// Of a node that is built.
  init(_ secrets: BuiltSecrets, next: ArtifactTree, _ inputs: BuildInputs) throws(HostError) {
    try self.init(of: "\(secrets.node)", secrets.former, next: next, inputs)
    for file in secrets.files where file.reference.isPrivate {
      if case .written(let new) = file.state, secrets.guardingData.contains(file.path),
        let old = try secrets.former.bytes(of: file.path), old != new
      {
        displaced["\(secrets.node)/\(file.path)"] = old
      }
      if case .missing(_, kept: _?) = file.state { kept.append("\(secrets.node)/\(file.path)") }
    }
  }

  /// - Parameter next: Empty for a node that has left the fleet.
  init(of node: String, _ former: FormerSecrets, next: ArtifactTree, _ inputs: BuildInputs) throws(HostError)
  {
    for path in former.plain {
      guard let bytes = try former.bytes(of: path) else { continue }
      if case .bytes(let new) = next.artifacts.first(where: { $0.path == path })?.content, new == bytes {
        continue
      }
      if !former.isDispensable(path, inputs) { displaced["\(node)/\(path)"] = bytes }
    }
  }

  mutating func add(_ other: LastCopies) {
    kept += other.kept
    displaced.merge(other.displaced) { first, _ in first }
  }

  /// Puts the displaced ones into a new directory beside the results, and says where all are.
  func secure(_ inputs: BuildInputs) throws(HostError) -> Report {
    var report = Report()
    if !kept.isEmpty {
      report.add(
        Diagnostic(
          PipelineRules.lastCopy,
          "\(inputs.store.path) lacks secrets of the previous build, so \(inputs.previousOutput) keeps \(Self.list(kept))",
          at: nil,
          help:
            "restore the secret store, or name it with --secrets; if it is lost, back up \(inputs.previousOutput): it may have the last copies"
        ))
    }
    guard !displaced.isEmpty else { return report }
    let parent = "\(inputs.settings.out)/\(Self.shelf)/\(inputs.context.fleet.name.value)"
    try HostFile.makeDirectories(WorkingFolder.parent(of: parent), mode: 0o700)
    try IgnoreFile.ignoreContent(of: WorkingFolder.parent(of: parent))
    var number = 1
    while try HostFile.status("\(parent)/\(number)") != nil { number += 1 }
    for (path, bytes) in displaced {
      let file = "\(parent)/\(number)/\(path)"
      try HostFile.makeDirectories(WorkingFolder.parent(of: file), mode: 0o700)
      try HostFile.write(bytes, to: file, mode: 0o600)
    }
    report.add(
      Diagnostic(
        PipelineRules.lastCopy,
        "the previous build had secrets that may not be in \(inputs.store.path): moved \(Self.list(Array(displaced.keys))) to \(parent)/\(number)",
        at: nil,
        help:
          "check that this is the fleet's store; delete that directory once no node, disk or backup needs its secrets"
      ))
    return report
  }

  private static func list(_ paths: [String]) -> String {
    paths.sorted().abridged(to: 1)
  }
}
