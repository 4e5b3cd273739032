internal import Diagnostics
internal import FleetModel
internal import Host
internal import ProgramSources
internal import YAMLSources

extension BuildStep {
  /// Creates the build step of a program or a file, or returns `nil` if it has no `build`.
  init?(of node: YAMLNode, source: SourceFiles) {
    guard let build = node[ProgramKeys.build], let output = build[BuildKeys.output] else { return nil }
    self.init(
      command: build[BuildKeys.command].map(\.value), output: output.map(WorkingFolder.trimmed),
      excluded: node[ProgramKeys.exclude].map { WorkingFolder.trimmed($0.value) },
      usesAgent: build[BuildKeys.sshAgent].value,
      directory: source.isDirectory
        ? source.path : String(source.path.dropLast(FileTree.name(of: source.path).count + 1)),
      inputs: source.shipped.digest)
    publicNames = node.publicFileNames
    scope = Scope(source: source.path, isRepository: build[BuildKeys.inputs].value == .repository)
  }
}

extension YAMLNode {
  /// The names in the `public` of a program, a file or a container.
  var publicFileNames: [String] { self[ProgramKeys.publicFiles].map { WorkingFolder.trimmed($0.value) } }
}
