import Foundation
import PackagePlugin

/// Gives `imagegen --version` the commit. SwiftPM caches what Package.swift says, so the manifest cannot.
@main struct BuiltCommit: BuildToolPlugin {
  func createBuildCommands(context: PluginContext, target: any Target) -> [Command] {
    let folder = context.pluginWorkDirectoryURL
    let script = context.package.directoryURL.appending(path: "scripts/lib/write-commit")
    return [
      .prebuildCommand(
        displayName: "Reading the commit", executable: script, arguments: [folder.path],
        outputFilesDirectory: folder)
    ]
  }
}
