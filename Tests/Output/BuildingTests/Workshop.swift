import Building
import Diagnostics
import Host
import Pipeline
import Repository
import SecretStore
import Testing

/// A copy of one of the project's fleets, to build, edit and compare.
struct Workshop {
  let folder: String
  let fleet: String

  /// - Parameter profiles: `plasmacloud` or `unibus`, relative to `profiles/`.
  static func with<Result>(
    _ profiles: String, _ body: (Workshop) async throws -> Result
  ) async throws -> Result {
    let folder = try HostFile.makeTemporaryDirectory(prefix: "imagegen-building")
    defer { try? HostFile.removeTree(folder) }
    try HostFile.makeDirectories(folder + "/profiles", mode: 0o755)
    let copy = try HostProgram.run(
      ["cp", "-a", "--", "\(Repository.root)/profiles/\(profiles)", folder + "/profiles/"])
    try #require(copy.status == 0, "\(String(decoding: copy.errors, as: UTF8.self))")
    let name = try #require(profiles.split(separator: "/").last.map(String.init))
    return try await body(Workshop(folder: folder, fleet: name))
  }

  var settings: BuildSettings {
    BuildSettings(secrets: SecretStores(folder + "/secrets"), out: folder + "/out", signatures: nil, jobs: 2)
  }

  private func selection(_ nodes: [String]) throws -> FleetSelection {
    let selection = try FleetSelection(profiles: folder + "/profiles", operands: nodes)
    try #require(!selection.report.hasErrors, "\(selection.report.diagnostics.map(\.message))")
    return selection
  }

  /// Builds nodes; all of them for none.
  func build(_ nodes: String...) async throws {
    let selection = try selection(nodes)
    for part in selection.parts {
      let built = try await FleetBuild(part, registry: selection.registry, settings: settings).run()
      try #require(!built.report.hasErrors, "\(built.report.diagnostics.map(\.message))")
    }
  }

  /// What building a node again would change.
  func changes(of node: String) throws -> NodeChanges { try #require(changes(ofAll: [node]).first) }

  /// The same for one build of these nodes; of all for none.
  func changes(ofAll nodes: [String] = []) throws -> [NodeChanges] {
    let selection = try selection(nodes)
    let part = try #require(selection.parts.first)
    let difference = FleetDifference(
      part, registry: selection.registry, settings: settings, against: settings.out)
    let checked = try difference.nodes()
    return try #require(checked.value, "\(checked.report.diagnostics.map(\.message))")
  }

  /// The texts of the flake's modules and of what they read, by their paths in it.
  func flake() throws -> [String: String] {
    var texts: [String: String] = [:]
    func add(_ path: String) throws {
      for entry in try HostFile.list("\(settings.out)/\(fleet)/flake/\(path)") where entry.name != "payloads"
      {
        if entry.kind == .directory {
          try add("\(path)\(entry.name)/")
        } else {
          let bytes: [UInt8] = try HostFile.read(
            "\(settings.out)/\(fleet)/flake/\(path)\(entry.name)", limit: 1 << 20)
          texts[path + entry.name] = String(decoding: bytes, as: UTF8.self)
        }
      }
    }
    try add("")
    return texts
  }

  /// Replaces a text that a file of the profiles must have.
  func edit(_ path: String, _ old: String, _ new: String) throws {
    let path = "\(folder)/profiles/\(fleet)/\(path)"
    let text = String(decoding: try HostFile.read(path, limit: 1 << 20), as: UTF8.self)
    try #require(text.contains(old), "\(path) has no \(old)")
    try HostFile.write(Array(text.replacing(old, with: new).utf8), to: path, mode: 0o644)
  }
}

extension NodeChanges {
  /// What is said of a file; `nil` where it does not change.
  func words(_ path: String) -> String? { entries.first { $0.path == path }?.words }

  func kind(_ path: String) -> String? { entries.first { $0.path == path }?.kind }
}
