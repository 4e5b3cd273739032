public import Diagnostics
public import Digests

/// The files of a directory that nodes get. A class, as all nodes share it and it may have very many.
public final class ShippedDirectory: Sendable {
  /// A symbolic link that stays one.
  public struct Link: Sendable {
    public let name: String
    /// Where it ends, as a name in the directory; empty for the directory itself.
    public let target: String

    public init(name: String, target: String) { (self.name, self.target) = (name, target) }
  }

  /// In order of their names' bytes, without what lies behind `links`.
  public let files: [Program.PayloadFile]
  public let links: [Link]
  /// The same with a copy for each file behind `links`.
  public let copies: [Program.PayloadFile]
  /// Of names, contents, modes and links.
  public let digest: SHA256Digest

  public init(files: [Program.PayloadFile], links: [Link] = [], copies: [Program.PayloadFile]? = nil) {
    (self.files, self.links, self.copies) = (files, links, copies ?? files)
    var hash: SHA256 = SHA256()
    for file in files {
      hash.update(Array("\(file.digest)\(file.isExecutable ? "x" : "f")\(file.name)\0".utf8))
    }
    for link in links { hash.update(Array("l\(link.name)\0\(link.target)\0".utf8)) }
    digest = hash.finish()
  }

  /// The name that a path has when the links in it are followed.
  public func resolved(_ name: String) -> String {
    var name: String = name
    // A target has no link in it, so each turn ends one.
    while let link = links.first(where: { (name + "/").utf8.starts(with: ($0.name + "/").utf8) }) {
      let rest: String = String(decoding: name.utf8.dropFirst(link.name.utf8.count), as: UTF8.self)
      name = link.target.isEmpty ? String(rest.dropFirst()) : link.target + rest
    }
    return name
  }
}

/// Which directories of a node its bundle has as trees. The manifest lists the files of the others one by one, and each release
/// has copies of its own of those.
public struct ShippedTrees: Sendable {
  public struct Member: Sendable {
    public let path: TargetPath
    public let directory: ShippedDirectory
  }

  /// Directories at one path, or inside each other, make one tree.
  public struct Tree: Sendable {
    public let path: TargetPath
    public let origin: Origin
    public fileprivate(set) var members: [Member]
  }

  /// Most files of one directory, and of all of a node, that are listed one by one.
  public static let mostListed: (each: Int, all: Int) = (256, 1500)

  /// In order of path.
  public private(set) var all: [Tree] = []

  public init(_ node: Node) {
    var found: [(member: Member, origin: Origin, isTree: Bool)] = []
    for service in node.services {
      for program in service.programs {
        guard let directory = program.directory, let path = program.directoryPath, path != .root else {
          continue
        }
        let isTree: Bool =
          program.build != nil || directory.files.count > Self.mostListed.each || !directory.links.isEmpty
        found.append(
          (
            Member(path: path, directory: directory), program.payload?.path.origin ?? program.path.origin,
            isTree
          ))
      }
      for directory in service.directories {
        guard let content = directory.content else { continue }
        found.append((Member(path: directory.path.value, directory: content), directory.name.origin, true))
      }
    }
    let areMany: Bool = found.reduce(0) { $0 + $1.member.directory.files.count } > Self.mostListed.all
    for (member, origin, _) in found.sorted(by: { $0.member.path < $1.member.path }) {
      if let place = all.firstIndex(where: { member.path.isAtOrBelow($0.path) }) {
        all[place].members.append(member)
      } else if areMany
        || found.contains(where: { $0.member.path == member.path && $0.isTree })
      {
        all.append(Tree(path: member.path, origin: origin, members: [member]))
      }
    }
  }

  /// The tree that a path is, or lies in.
  public func tree(at path: TargetPath) -> TargetPath? { all.first { path.isAtOrBelow($0.path) }?.path }

  /// The tree that has the directory of a program.
  public func tree(of program: Program) -> TargetPath? {
    program.directory == nil ? nil : program.directoryPath.flatMap(tree(at:))
  }

  /// The rows that a manifest has for a program.
  public func paths(of program: Program) -> [TargetPath] {
    tree(of: program).map { [program.resolvedPath, $0] } ?? program.paths
  }

  /// The row for a directory.
  public func path(of directory: ServiceDirectory) -> TargetPath {
    tree(at: directory.path.value) ?? directory.path.value
  }
}

extension Program {
  /// The other files of its directory, in order of name, with copies in place of links.
  public var companions: [PayloadFile] { directory?.copies.filter { $0.name != executable.value } ?? [] }

  /// Where a host without NixOS has its directory: as far from the program as in the profile.
  public var directoryPath: TargetPath? {
    let (path, end): (String, String) = (path.value.description, "/" + executable.value)
    guard path.hasSuffix(end) else { return nil }
    return path == end
      ? .root : TargetPath(String(decoding: path.utf8.dropLast(end.utf8.count), as: UTF8.self))
  }

  /// Where such a host has a companion.
  public func path(of companion: PayloadFile) -> TargetPath? { directoryPath?.holding(companion.name) }

  /// Where it has the program and its companions.
  public var paths: [TargetPath] {
    let top: TargetPath? = directoryPath
    return [path.value] + companions.compactMap { top?.holding($0.name) }
  }

  /// Where it has the executable's own file, if `path` leads there through links.
  public var resolvedPath: TargetPath {
    guard let directory, !directory.links.isEmpty else { return path.value }
    return directoryPath?.holding(directory.resolved(executable.value)) ?? path.value
  }
}

extension TargetPath {
  public func isAtOrBelow(_ directory: TargetPath) -> Bool {
    directory == .root || (description + "/").utf8.starts(with: (directory.description + "/").utf8)
  }
}
