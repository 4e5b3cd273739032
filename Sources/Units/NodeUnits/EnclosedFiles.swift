public import Diagnostics
public import FleetModel
import Hardening

/// Files of a release inside a directory that belongs to a service, where they cannot be installed.
public enum EnclosedFiles {
  private struct File {
    let path: Sourced<TargetPath>
    let place: Span?
    /// Whether the release itself has it, rather than the extra files.
    let isConfiguration: Bool
    let owner: AccountName
  }

  /// A state directory of a service that does not run as root.
  private struct State {
    let path: String
    let place: Span?
    let service: Name
    let hasAccount: Bool
  }

  /// A finding for each.
  public static func report(on node: Node) -> Report {
    var report = Report()
    let owned = WrittenDirectories(node).all.filter { $0.owner != .root }
    let services = node.services.filter { !$0.identity.isRoot && !node.leavesDirectoriesToModule(of: $0) }
    let states: [State] = services.flatMap { service in
      service.state.map {
        State(
          path: $0.hostPath.value, place: $0.name.span, service: service.name.value,
          hasAccount: service.user != nil)
      }
    }
    guard !owned.isEmpty || !states.isEmpty else { return report }
    // A payload directory has many files at one place of the profile.
    var reported: Set<Span?> = []
    for file in files(of: node) {
      guard let (directory, reason, span) = obstacle(to: file, owned, states, node),
        reported.insert(file.place ?? span).inserted
      else { continue }
      report.add(
        Diagnostic(
          NodeUnitRules.enclosedFile, "\(file.path.value) cannot be installed in \(directory), \(reason)",
          at: file.place ?? span,
          related: file.place == nil ? [] : span.map { [Label("the directory", at: $0)] } ?? [],
          help: "keep the file outside that directory; a service that changes it needs a copy of its own"))
    }
    return report
  }

  private static func encloses(_ directory: WrittenDirectories.Directory, _ file: File, on node: Node) -> Bool
  {
    isInside(file, directory.path.value.description) && !isLinked(file, into: directory.path.value, on: node)
  }

  private static func isInside(_ file: File, _ directory: String) -> Bool {
    let path: String = file.path.value.description
    return path == directory || path.hasPrefix(directory + "/")
  }

  private static func obstacle(
    to file: File, _ owned: [WrittenDirectories.Directory], _ states: [State], _ node: Node
  ) -> (directory: String, reason: String, span: Span?)? {
    // The file would come first, in a directory of root's, and that would then stay root's.
    if let directory = owned.first(where: { encloses($0, file, on: node) }) {
      return ("\(directory.path.value)", "which \(directory.owner) writes to", directory.path.span)
    }
    for state in states where isInside(file, state.path) {
      // systemd moves the directory of a dynamic user, and systemd-tmpfiles sets no owner below an account's.
      if state.hasAccount, file.isConfiguration, file.owner == .root || node.target.isNixOS { continue }
      return (state.path, "the state directory of \(state.service)", state.place)
    }
    return nil
  }

  /// Outside /etc, NixOS has systemd-tmpfiles make the directory and then the link in it.
  private static func isLinked(_ file: File, into directory: TargetPath, on node: Node) -> Bool {
    node.target.isNixOS && file.isConfiguration && !directory.description.hasPrefix("/etc/")
      && file.path.value.steps.dropLast().last == directory
  }

  /// A file of a tree for each directory inside it that a service writes to.
  private static func samples(of program: Program, _ trees: ShippedTrees, _ node: Node) -> [TargetPath] {
    guard trees.tree(of: program) != nil, let top = program.directoryPath else { return [] }
    return node.services.flatMap(\.writablePaths).map(\.value).filter { $0.isAtOrBelow(top) }.compactMap {
      written in
      let start: [UInt8] = Array((written.description + "/").utf8.dropFirst(top.description.utf8.count + 1))
      return program.directory?.files.first { $0.name.utf8.starts(with: start) }.flatMap(program.path(of:))
    }
  }

  private static func files(of node: Node) -> [File] {
    var files = node.deliveries.map {
      File(path: $0.path, place: $0.path.span, isConfiguration: false, owner: $0.owner)
    }
    if let path = node.clusterConfig?.path {
      files.append(File(path: path, place: path.span, isConfiguration: false, owner: .root))
    }
    let trees: ShippedTrees = ShippedTrees(node)
    for service in node.services {
      files += service.files.filter { !$0.isMadeOnNode }.map {
        File(path: $0.path, place: $0.path.span ?? $0.name.span, isConfiguration: true, owner: $0.owner.value)
      }
      files += service.directories.map {
        File(path: $0.path, place: $0.path.span ?? $0.name.span, isConfiguration: true, owner: .root)
      }
      if let file = service.environmentFile {
        files.append(
          File(path: file.path, place: file.path.span, isConfiguration: true, owner: file.owner.value))
      }
      for program in service.programs where program.payload != nil && !node.target.isNixOS {
        files += (trees.paths(of: program) + samples(of: program, trees, node)).map {
          File(
            path: Sourced($0, program.path.origin), place: program.path.span ?? program.name.span,
            isConfiguration: true, owner: .root)
        }
      }
    }
    return files
  }
}
