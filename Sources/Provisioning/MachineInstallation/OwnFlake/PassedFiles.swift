public import Diagnostics
internal import FleetAccess
package import FleetModel
internal import Host

/// The files that the operator passes on to nixos-anywhere, for nodes from their own flake.
public struct PassedFiles: Sendable {
  /// A key that disko reads on the installer.
  struct DiskKey: Sendable {
    /// The node that it is for, or `nil` for every node.
    let node: Name?
    let installerPath: String
    let localPath: String
    /// The file is read only once, because it may be a pipe.
    let bytes: [UInt8]
  }

  /// cryptsetup reads no more than this from a key file.
  private static let maximumKeyBytes: Int = 8 << 20

  /// The directories of `--extra-files`, by node. The one for every node has the key `nil`.
  private var directories: [Name?: String] = [:]
  private var keys: [DiskKey] = []

  /// Creates an empty selection.
  public init() {}

  /// Reads the values of `--extra-files` and `--disk-key`, and the keys that they name.
  public init(extraFiles: [String], diskKeys: [String]) throws(CommandFailure) {
    for argument in extraFiles {
      let (node, path) = Self.splitNode(from: argument)
      let directory = HostFile.real(WorkingFolder().absolute(path))
      do throws(HostError) { _ = try HostFile.list(directory) } catch {
        throw .usage(
          "--extra-files: \(error.message)", help: "name a directory that stands for / of the new system")
      }
      guard directories.updateValue(directory, forKey: node) == nil else {
        throw .usage(
          "--extra-files is given twice for \(node?.description ?? "all nodes")",
          help: "put a node's files into one directory, and name it as --extra-files NODE=DIR")
      }
    }
    for argument in diskKeys {
      let key = try Self.readDiskKey(argument)
      guard !keys.contains(where: { $0.node == key.node && $0.installerPath == key.installerPath }) else {
        throw .usage("--disk-key names \(key.installerPath) twice", help: "remove one of them")
      }
      keys.append(key)
    }
  }

  /// Throws unless these nodes of the fleet use every file.
  package func checkUse(by nodes: [Name], of fleet: Fleet) throws(CommandFailure) {
    let owners = Array(directories.keys) + keys.map(\.node)
    guard fleet.hasOwnFlake || owners.isEmpty else {
      throw .usage(
        "\(keys.isEmpty ? "--extra-files" : "--disk-key") only works in a fleet with `flake`",
        help: "remove it, because the nodes of \(fleet.name.value) get their secrets from the secret store")
    }
    if let stranger = owners.compactMap(\.self).filter({ !nodes.contains($0) }).min() {
      throw .usage(
        "there are files for \(stranger), which this command does not install",
        help: "correct the name before the `=`, or remove that option")
    }
    guard directories[nil] == nil || directories.count == 1 else {
      throw .usage(
        "--extra-files is given for all nodes and for a single one",
        help: "name a directory for each node, as --extra-files NODE=DIR")
    }
  }

  /// Returns the directory whose files go into a node's new system.
  func directory(for node: Name) -> String? { directories[node] ?? directories[nil] }

  /// Returns a node's disk keys. One that names the node replaces the one for every node.
  func diskKeys(for node: Name) -> [DiskKey] {
    let own = keys.filter { $0.node == node }
    return own
      + keys.filter { key in key.node == nil && !own.contains { $0.installerPath == key.installerPath } }
  }

  private static func readDiskKey(_ argument: String) throws(CommandFailure) -> DiskKey {
    let (node, rest) = splitNode(from: argument)
    // nixos-anywhere puts the path into a shell command without quotes.
    guard let match = rest.wholeMatch(of: /(\/[A-Za-z0-9_.\/-]+)=(.+)/) else {
      throw .usage(
        "--disk-key needs the key's path on the installer and your file, not \(terminalSafe(argument))",
        help: "write it as --disk-key /tmp/disk.key=FILE; that path takes letters, digits, `.`, `_` and `-`")
    }
    let path = String(match.2)
    let bytes: [UInt8]
    do throws(HostError) { bytes = try HostFile.readStream(path, limit: maximumKeyBytes) } catch {
      throw .usage("--disk-key: \(error.message)", help: "name the file that has the key")
    }
    guard !bytes.isEmpty else {
      throw .usage("--disk-key: \(path) is empty", help: "check the command that has written the key")
    }
    return DiskKey(node: node, installerPath: String(match.1), localPath: path, bytes: bytes)
  }

  private static func splitNode(from argument: String) -> (node: Name?, rest: String) {
    let parts = argument.split(separator: "=", maxSplits: 1).map(String.init)
    guard parts.count == 2, let node = Name(parts[0]) else { return (nil, argument) }
    return (node, parts[1])
  }
}
