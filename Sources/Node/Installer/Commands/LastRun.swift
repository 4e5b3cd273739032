internal import Bundles
internal import Encodings
internal import InstallerCalls

/// The outcome of the last run that changed the node or tried to. `status` shows it until the next reboot.
enum LastRun {
  private static let sizeLimit: Int = 1 << 16

  /// Saves a command's exit status and last error in /run/imagegen/last-run, and ignores I/O errors.
  static func record(_ command: CommandName, status: Int32, in context: InstallerContext) {
    let tree = context.tree
    // A run that another one has locked out did nothing.
    guard status != ExitCode.busy.rawValue, tree.calls.user() == 0 else { return }
    let hasSucceeded = status == ExitCode.done.rawValue || status == ExitCode.waived.rawValue
    _ = ignoringIOErrors { () throws(InstallerError) in
      guard try tree.status("run")?.kind == .directory else { return }
      let run = InstallerStatus.Run(
        operation: command.rawValue, release: try InstalledRelease.readID(at: NodePaths.current, in: tree),
        status: Int(status),
        time: Timestamp(secondsSince1970: tree.calls.seconds()).text, run: context.options.rolloutID,
        message: hasSucceeded ? nil : context.console.lastError,
        unit: hasSucceeded ? nil : context.console.failedUnit)
      try tree.makeDirectories(NodePaths.parent(of: NodePaths.lastRun))
      try tree.writeAtomically(run.json.compact, to: NodePaths.lastRun, isDurable: false)
    }
  }

  /// Returns the recorded outcome, or `nil` if there is none or it cannot be read.
  static func load(from tree: NodeTree) -> InstallerStatus.Run? {
    guard let bytes = tree.readIfPossible(NodePaths.lastRun, limit: sizeLimit) else { return nil }
    do throws(JSONError) {
      return InstallerStatus.Run(try JSONReader.parse(bytes))
    } catch {
      return nil
    }
  }
}
