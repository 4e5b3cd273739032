public import Artifacts
internal import Diagnostics
internal import FleetModel
internal import Synchronization

/// `flake/services`: a module for each service, and the texts of its files in a directory of the same name.
///
/// A node is printed as if it were alone, and `ServiceNames` then gives a suffix to what differs among nodes. An instance
/// remembers what other nodes have worked out already.
public final class SharedServices: Sendable {
  public static let directory: String = "flake/services/"
  /// The same from a node's directory.
  static let imported: String = "../../services/"
  /// Bounds the memory where every node has units of its own.
  private static let capacity: Int = 1_024

  private let printed: Mutex<[ByteKey: Artifact]> = Mutex([:])
  private let rosters: Mutex<[Name: RosterWords]> = Mutex([:])
  private let writtenOptions: Mutex<[ByteKey: [WrittenOption]]> = Mutex([:])

  public init() {}

  /// Whether a file of the flake is in this directory.
  public static func contains(_ artifact: Artifact) -> Bool { artifact.path.description.hasPrefix(directory) }

  /// The only file of a node that refers to shared ones.
  public static func list(of node: String) -> String { "flake/nodes/\(node)/services.nix" }

  /// The shared files that a node's `services.nix` names.
  public static func paths(in list: [UInt8]) -> [String] { references(in: list).map(\.path) }

  /// The same, each with the place of what follows `imported`.
  static func references(in list: [UInt8]) -> [(place: Range<Int>, path: String)] {
    let prefix: [UInt8] = Array(imported.utf8)
    return list.split { $0 <= 32 || $0 == UInt8(ascii: ";") }.filter { $0.starts(with: prefix) }.map { word in
      let name: ArraySlice<UInt8> = word.dropFirst(prefix.count)
      return (name.indices, directory + String(decoding: name, as: UTF8.self))
    }
  }

  /// A name that a path of Nix can have, that git does not take for one of its own, and that has no suffix of ours.
  static func fileName(_ wish: String) -> String {
    let kept: [UInt8] = wish.utf8.filter { byte in
      switch byte {
      case 45, 46, 48...57, 65...90, 95, 97...122: true
      default: false
      }
    }
    let name: String = String(decoding: kept.suffix(100).drop { $0 == 46 }, as: UTF8.self)
    return name.isEmpty ? "file" : name
  }

  func words(of fleet: Fleet) -> RosterWords {
    rosters.withLock { known in
      let words: RosterWords = known[fleet.name.value] ?? RosterWords(fleet.roster)
      known[fleet.name.value] = words
      return words
    }
  }

  /// Returns the options of a user's module, which is parsed once for all nodes that import it.
  func options(writtenIn source: [UInt8]) -> [WrittenOption] {
    let key = ByteKey(source)
    if let known = writtenOptions.withLock({ $0[key] }) { return known }
    let options = WrittenOption.all(in: source)
    writtenOptions.withLock { if $0.count < Self.capacity { $0[key] = options } }
    return options
  }

  /// - Parameter key: All that the module's text depends on.
  func module(for key: [UInt8], print: () -> Artifact?) -> Artifact? {
    let moduleKey = ByteKey(key)
    if let known = printed.withLock({ $0[moduleKey] }) { return known }
    let file: Artifact? = print()
    printed.withLock { if $0.count < Self.capacity { $0[moduleKey] = file } }
    return file
  }
}
