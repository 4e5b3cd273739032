internal import Diagnostics
internal import FleetModel

/// The links that put a program's files where other systems have them.
///
/// A directory in which the profile writes nothing is one link. Every other file has a link of its own.
struct ProgramLinks {
  /// Only the directories below these belong to a single program.
  private static let parents: [String] = ["/opt/", "/srv/", "/var/www/"]
  /// Raw directives that let a service write to a path, or mount something there.
  private static let writingDirectives: Set<String> = [
    "BindPaths", "BindReadOnlyPaths", "ListenStream", "PIDFile", "ReadWritePaths", "StandardError",
    "StandardOutput",
    "TemporaryFileSystem",
  ]

  private(set) var files: [Program.Link] = []
  /// The suffix leads from the program's directory to the linked one, and is empty for the whole program.
  private(set) var directories: [(path: TargetPath, suffix: String)] = []

  init(of program: Program, on node: Node) {
    guard program.treePackage != nil,
      let top = program.directoryPath,
      Self.parents.contains(where: top.description.hasPrefix)
    else {
      files = program.linksOnNixOS
      return
    }
    let writable = Set(node.services.flatMap(Self.writablePaths))
    let occupied = Set((Self.otherPaths(beside: program, on: node) + writable).flatMap(\.selfAndAncestors))
    var seen: Set<TargetPath> = []
    for link in program.linksOnNixOS {
      let ancestors = link.path.selfAndAncestors.dropFirst()
      guard !ancestors.contains(where: writable.contains),
        let directory = ancestors.last(where: { $0.isAtOrBelow(top) && !occupied.contains($0) })
      else {
        files.append(link)
        continue
      }
      if seen.insert(directory).inserted {
        directories.append((directory, String(directory.description.dropFirst(top.description.count))))
      }
    }
  }

  private static func writablePaths(of service: Service) -> [TargetPath] {
    let words = service.rawDirectives.filter { writingDirectives.contains($0.key) }.flatMap { directive in
      directive.value.value.split { " :\"".contains($0) }
    }
    let rawPaths = words.compactMap { word in
      TargetPath("/" + word.drop { $0 != "/" }.split(separator: "/").joined(separator: "/"))
    }
    return service.writablePaths.map(\.value) + rawPaths.filter { $0 != .root }
  }

  /// Returns all else that the profile puts on the node.
  private static func otherPaths(beside program: Program, on node: Node) -> [TargetPath] {
    var paths = node.deliveries.map(\.path.value)
    paths += (node.disk?.mountedVolumes ?? []).compactMap { TargetPath($0.mountPoint.value) }
    for service in node.services {
      paths += service.files.map(\.path.value) + service.directories.map(\.path.value)
      let singleFiles = [
        service.environmentFile?.path, service.secretEnvironment?.path, service.start.pidFile,
      ]
      paths += singleFiles.compactMap { $0?.value }
      if let directory = service.workingDirectory?.value, directory != program.directoryPath {
        paths.append(directory)
      }
      for other in service.programs
      where other.nix?.value != program.nix?.value || other.directoryPath != program.directoryPath {
        paths += other.paths
      }
    }
    return paths
  }
}

extension TargetPath {
  /// The path itself comes first, and the outermost directory last.
  fileprivate var selfAndAncestors: [TargetPath] { Array(sequence(first: self, next: \.parent)) }
}
