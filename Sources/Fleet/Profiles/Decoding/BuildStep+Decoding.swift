internal import Diagnostics
internal import FleetModel
internal import Host
internal import ProgramSources
internal import YAMLSources

extension BuildStep {
  /// `nil` unless a program or a file has `build`.
  init?(of node: YAMLNode, source: SourceFiles) {
    guard let build = node["build"], let output = build.text("output") else { return nil }
    self.init(
      command: build.list("command") { $0 }.map(\.value), output: output.map(WorkingFolder.trimmed),
      excluded: node.list("exclude") { WorkingFolder.trimmed($0) }.map(\.value),
      usesAgent: build.sourced("ssh-agent", Grammar.truth)?.value ?? false,
      directory: source.isDirectory
        ? source.path : String(source.path.dropLast(FileTree.name(of: source.path).count + 1)),
      inputs: source.shipped.digest)
    scope = Scope(source: source.path, isRepository: build["inputs"]?.scalarText == "repository")
  }
}
