internal import Artifacts
internal import Diagnostics
internal import Digests
internal import Encodings
internal import FleetModel
internal import Host
internal import NodeDescriptions
internal import OutputStaging

/// What an earlier build has written for a fleet. The directory need not exist.
final class FormerOutput {
  /// What the output says about one node.
  enum NodeRecord {
    case described(NodeDescription)
    /// The node was built by a version without descriptions, or its description is damaged.
    case undescribed
    case neverBuilt

    var description: NodeDescription? { if case .described(let found) = self { found } else { nil } }
  }

  private static let sizeLimit: Int = 64 << 20

  let directory: String
  private lazy var ownResults: OwnResults = OwnResults(directory)
  /// The digests with which the build wrote the files of the flake.
  private lazy var checksums: [String: SHA256Digest]? = files.bytes(of: "SHA256SUMS").flatMap(DigestList.read)

  init(in directory: String) { self.directory = directory }

  /// The files, by their paths in the directory.
  var files: ComparedFiles { ComparedFiles { [directory] in "\(directory)/\($0)" } }

  /// Returns the names of the fleet's former nodes, including those that were never built here.
  func listNodes() throws(StagingError) -> Set<String> {
    // A damaged list names no node, and the comparison of the files reports it.
    let summary = try read("fleet.json").flatMap { try? JSONReader.parse($0) }
    var names = Set(summary?["nodes"]?.members?.map(\.key) ?? [])
    for name in try list("") where !names.contains(name) {
      if try list(name).contains("manifest.json") { names.insert(name) }
    }
    return names.filter { Name($0) != nil }
  }

  func record(of node: String) throws(CommandFailure) -> NodeRecord {
    let path = "\(node)/\(NodeDescription.fileName)"
    let bytes: [UInt8]
    do throws(StagingError) {
      guard let found = try read(path) else {
        return try (list(node) + list("flake/nodes/" + node)).isEmpty ? .neverBuilt : .undescribed
      }
      bytes = found
    } catch {
      throw error.failure
    }
    do throws(DescriptionError) { return .described(try NodeDescription(bytes: bytes)) } catch {
      guard case .newerFormat(let version) = error else { return .undescribed }
      throw CommandFailure(
        status: .environment,
        message: "\(directory)/\(path) has format \(version), for which this imagegen is too old",
        help: "install the imagegen that has built it")
    }
  }

  /// Returns whether a build has written a file of the flake.
  func hasWritten(_ path: String) -> Bool { ownResults.contains(path) }

  /// Returns whether a file of the flake is as the build has left it, or absent if the build has not written it.
  func isUntouched(_ path: String) -> Bool {
    guard let checksums else { return false }
    return checksums[path] == files.bytes(of: path).map(SHA256.digest(of:))
  }

  /// Returns a file's bytes, or `nil` if there is no such file.
  func read(_ path: String) throws(StagingError) -> [UInt8]? {
    let file = "\(directory)/\(path)"
    return try StagingError.host { () throws(HostError) in
      try HostFile.status(file)?.kind == .file ? HostFile.read(file, limit: Self.sizeLimit) : nil
    }
  }

  /// Returns the names in a directory, or none if there is no such directory.
  func list(_ path: String) throws(StagingError) -> [String] {
    let place = "\(directory)/\(path)"
    do throws(HostError) {
      return try HostFile.status(place)?.kind == .file ? [] : HostFile.list(place).map(\.name)
    } catch {
      if error.isAbsence { return [] }
      throw .host(error)
    }
  }
}
