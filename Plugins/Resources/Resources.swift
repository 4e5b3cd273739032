import Foundation
import PackagePlugin

/// Compiles the files of a module's `Resources` directory into it, so that the program looks for no files at run time and
/// linters read them as what they are. SwiftPM's own resources need Foundation, which the programs do without.
@main struct Resources: BuildToolPlugin {
  func createBuildCommands(context: PluginContext, target: any Target) throws -> [Command] {
    let directory = target.directoryURL.appending(path: "Resources").resolvingSymlinksInPath()
    let names = try FileManager.default.contentsOfDirectory(atPath: directory.path)
    let files = names.filter { [".sh", ".nix", ".py", ".cfg"].contains(where: $0.hasSuffix) }.sorted().map {
      directory.appending(path: $0)
    }
    let script = context.package.directoryURL.appending(path: "Plugins/Resources/embed")
    let output = context.pluginWorkDirectoryURL.appending(path: "Resource.swift")
    return [
      .buildCommand(
        displayName: "Embedding the resources of \(target.name)", executable: script,
        arguments: [output.path] + files.map(\.path), inputFiles: [script] + files, outputFiles: [output])
    ]
  }
}
