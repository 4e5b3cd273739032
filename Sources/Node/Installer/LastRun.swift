internal import BundleReading
internal import Bundles
internal import Encodings
internal import InstallerCalls

/// What the last run did that changed the node or tried to, for whoever was not there: a file that a reboot removes.
enum LastRun {
  private static let limit = 1 << 16

  static func write(
    _ tree: NodeTree, _ verb: String, _ options: InstallOptions, _ status: Int32, _ message: String?,
    _ unit: String?
  ) {
    // Who was refused because of another run did nothing.
    guard status != ExitCode.busy.rawValue, tree.calls.user() == 0 else { return }
    let isDone = [ExitCode.done.rawValue, ExitCode.waived.rawValue].contains(status)
    _ = lenient { () throws(NodeFailure) in
      guard try tree.status("run")?.kind == .directory else { return }
      let text = InstallerStatus.Run(
        operation: verb, release: try InstalledRelease.name(tree, Places.current), status: Int(status),
        time: Timestamp(secondsSince1970: tree.calls.seconds()).text, run: options.run,
        message: isDone ? nil : message, unit: isDone ? nil : unit
      ).json
      let fresh = Places.lastRun + Switching.nextSuffix
      try tree.makeFolders(Places.parent(Places.lastRun))
      try tree.remove(fresh)
      try tree.create(fresh, mode: 0o644, isDurable: false) { file throws(NodeFailure) in
        try tree.write(text.compact, to: file, fresh)
      }
      try tree.rename(fresh, to: Places.lastRun)
    }
  }

  static func read(_ tree: NodeTree) -> InstallerStatus.Run? {
    guard
      let bytes = lenient({ () throws(NodeFailure) in try tree.read(Places.lastRun, limit: limit) }) ?? nil
    else { return nil }
    do throws(JSONError) {
      return InstallerStatus.Run(try JSONReader.parse(bytes))
    } catch {
      return nil
    }
  }
}
