internal import Bundles
internal import InstallerCalls

/// Runs the `after-change` commands of the files that a switch has changed.
struct FileCommands {
  private static let timeoutMilliseconds: Int = 300_000

  let context: InstallerContext
  let old: InstalledRelease?
  let new: InstalledRelease

  /// Runs the commands in the order of their files, and throws for the first that fails. In a rollback, it only warns.
  func run(isRollback: Bool) throws(InstallerError) {
    for command in findDueCommands() {
      let prefix = context.isRunningSystem ? [] : ["chroot", context.options.root]
      // The shell only joins the two streams. It does not interpret the words.
      let words = prefix + ["/bin/sh", "-c", #"exec "$@" 2>&1"#, "sh"] + command
      let result = context.tree.calls.runKeepingLastOutput(
        words, outputLimit: 2048, milliseconds: Self.timeoutMilliseconds)
      guard result.status != 0 else { continue }
      let lastLine = result.output.split(separator: ASCII.newline).last.map {
        ": " + String(decoding: $0, as: UTF8.self)
      }
      let ending = result.status < 0 ? "did not end within 5 minutes" : "exited with status \(result.status)"
      let message = "`\(command.joined(separator: " "))` \(ending)" + (lastLine ?? "")
      guard isRollback else {
        throw InstallerError(.rolledBack, message, help: "correct the file or its `after-change`")
      }
      context.console.log(.warning, message)
    }
  }

  private func findDueCommands() -> [[String]] {
    guard !new.manifest.baseline.fileCommands.isEmpty else { return [] }
    // An interrupted switch may not have got this far.
    if old === new {
      return context.unsettledUnits.isEmpty
        ? [] : new.manifest.dueFileCommands(after: nil, hasNewSecrets: true)
    }
    let hasNewSecrets = new.secrets.contains {
      old?.readFileIfPossible(at: $0, in: context.tree) != new.readFileIfPossible(at: $0, in: context.tree)
    }
    return new.manifest.dueFileCommands(after: old?.manifest, hasNewSecrets: hasNewSecrets)
  }
}
