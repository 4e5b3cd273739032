internal import Artifacts
internal import BundleEmission
internal import Bundles
internal import Diagnostics
internal import Digests
internal import FleetModel
internal import NodeDescriptions
internal import NodeUnits

/// Describes each unit file, configuration file, program and secret of a node as a setting.
struct FileSettings {
  static let firstBootMeaning: ChangeMeaning = ChangeMeaning(
    .content, "changes what first-boot steps do, which run once")

  private let node: Node
  private let unitNames: Set<String>
  private let maskedUnits: Set<String>
  /// The paths that units read.
  private let readPaths: Set<String>
  private let purposes: [String: ChangeMeaning]
  private let systemFiles: [String: SystemFiles.File]
  /// The directories, links and absent paths, by the paths of the files that describe them.
  private let pathEntries: [String: PathEntry]
  /// The `after-change` commands, by the paths of their files in the release.
  private var fileCommands: [String: String] = [:]

  init(node: Node, units: [NodeDescription.Unit]) {
    var report = Report()
    self.node = node
    unitNames = Set(units.map(\.name))
    maskedUnits = Set(node.services.flatMap(\.replacedUnits).map(\.value))
    readPaths = Set(units.flatMap(\.reads))
    pathEntries = Dictionary(
      uniqueKeysWithValues: node.pathEntries.map { ($0.pathInRelease.description, $0) })
    purposes = NodeUnits.purposes(ofUnitsOn: node)
    systemFiles = Dictionary(SystemFiles(node: node).files(&report).map { ($0.path, $0) }) { first, _ in first
    }
    for file in node.services.flatMap(\.files) where !file.afterChange.isEmpty {
      fileCommands[file.pathInRelease.description] = file.afterChange.joined(separator: " ")
    }
  }

  /// Returns the settings of the generated files, followed by those of the programs and the secrets.
  func settings(of artifacts: [Artifact]) -> [Setting] { generated(artifacts) + programs + secrets }

  private func generated(_ artifacts: [Artifact]) -> [Setting] {
    let declared = BundleContents.declared(by: node)
    let headers = FileHeaders(of: node)
    return artifacts.compactMap { artifact in
      let file = artifact.path.description
      guard case .bytes(let bytes) = artifact.content, let path = BundleContents.path(onNodeOf: file),
        path.relative != ReleaseDescription.path
      else { return nil }
      let digest =
        headers.hasHeader(at: path) ? ReleaseChange.bodyDigest(of: bytes) : SHA256.digest(of: bytes)
      let group = declared[path]?.group.map { ":\($0)" } ?? ""
      let fingerprint = "\(FileMode(artifact.mode)) \(declared[path]?.owner ?? .root)\(group) \(digest)"
      return explained(Setting(path.description, fingerprint: fingerprint, files: [file]))
    }
  }

  private var programs: [Setting] {
    var report = Report()
    let files = BundleContents.programs(of: node, report: &report).map {
      (
        $0.path,
        "\($0.mode) \($0.digest)"
          + ($0.owner == .root && $0.group == nil ? "" : " \($0.owner):\($0.group ?? $0.owner)")
      )
    }
    let trees = ShippedTrees(node).all.map { tree in
      (tree.path, tree.members.map { "\($0.path) \($0.directory.digest)" }.joined(separator: " "))
    }
    return (files + trees).map {
      explained(Setting($0.description, fingerprint: $1, files: [OutputFile.bundle]))
    }
  }

  /// A secret's setting only says that it exists.
  private var secrets: [Setting] {
    Set(node.deliveries.map(\.path.value) + node.builtSecrets).sorted().map {
      Setting($0.description, fingerprint: "secret", files: ["extra-files\($0)"])
    }
  }

  /// Adds what a change to a file means beyond the restart of the units that read it.
  private func explained(_ file: Setting) -> Setting {
    var setting = file
    let path = file.name
    let unit = NodeDescription.Unit.name(definedAt: path)
    let harmlessRemoval = ChangeMeaning(.content, "the node no longer has \(path)")
    if let systemFile = systemFiles[path] {
      setting.meaning = systemFile.meaning
      setting.removal = systemFile.mattersWhenRemoved ? nil : harmlessRemoval
    } else if let entry = pathEntries[path] {
      let place = entry.path.value.description
      let systemMeaning = SystemFileMeaning.meaning(of: place)
      setting.meaning = systemMeaning ?? ChangeMeaning(.content, "\(place) becomes \(entry.summary)")
      setting.removal = systemMeaning ?? ChangeMeaning(.content, "leaves \(place) to the host again")
    } else if path == node.timeZoneRecipe?.path.description {
      setting.meaning = ChangeMeaning(.content, "sets the time zone")
    } else if let meaning = SystemFileMeaning.meaning(of: path) {
      setting.meaning = meaning
    } else if let command = fileCommands[path] {
      (setting.meaning, setting.removal) = (ChangeMeaning(.content, "runs `\(command)`"), harmlessRemoval)
    } else if let unit, maskedUnits.contains(unit) {
      setting.meaning = ChangeMeaning(.restart, "stops and masks \(unit)")
      setting.removal = ChangeMeaning(.restart, "no longer masks \(unit)")
    } else if let purpose = unit.flatMap({ purposes[$0] }) {
      (setting.meaning, setting.removal) = (purpose, harmlessRemoval)
    } else if !readPaths.contains(path), unit.map(unitNames.contains) != true {
      setting.meaning =
        path == NodeUnits.firstBootFile
        ? Self.firstBootMeaning : ChangeMeaning(.content, "no service reads \(path)")
      setting.removal = harmlessRemoval
    }
    return setting
  }
}
