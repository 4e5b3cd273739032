/// A file that a build would add, remove or write with other bytes.
public struct FileChange {
  public enum Kind: Sendable {
    case added, removed, changed
    /// Its permissions alone.
    case mode
  }

  /// Relative to the node's directory; for the flake `flake/…`, relative to the fleet's.
  public let path: String
  public let kind: Kind
  /// What is there now.
  public let former: ComparedFiles
  /// What the build would write.
  public let next: ComparedFiles

  public init(_ path: String, _ kind: Kind, former: ComparedFiles, next: ComparedFiles) {
    self.path = path
    self.kind = kind
    self.former = former
    self.next = next
  }

  /// Its path below a directory; `nil` where it is not in it.
  public func path(below directory: String) -> String? {
    path.hasPrefix(directory + "/") ? String(path.dropFirst(directory.utf8.count + 1)) : nil
  }
}

/// The files on one side of a comparison, for changes whose meaning depends on what is in them.
public struct ComparedFiles {
  /// Larger files are not compared by their content: the heaviest that they can mean counts.
  private static let limit = 4 << 20

  private let names: (String) -> [String]
  private let read: (String, Int) -> [UInt8]?

  /// - Parameters:
  ///   - names: Names in a directory.
  ///   - read: The first bytes of a file, as many as asked for; `nil` where it does not exist.
  public init(names: @escaping (String) -> [String], read: @escaping (String, Int) -> [UInt8]?) {
    self.names = names
    self.read = read
  }

  /// All bytes of a file; `nil` where it does not exist or has more than 4 MiB.
  public func bytes(of path: String) -> [UInt8]? {
    read(path, Self.limit + 1).flatMap { $0.count > Self.limit ? nil : $0 }
  }

  /// The first bytes of a file, `count` at most; `nil` where it does not exist.
  public func start(of path: String, count: Int) -> [UInt8]? { read(path, count) }

  /// Names in a directory, which need not exist.
  public func files(in directory: String) -> [String] { names(directory) }
}
