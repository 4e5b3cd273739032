internal import Bundles
internal import InstallerCalls

/// Checks that systemd is new enough. It ignores directives that it does not know, including those of sandboxes.
final class SystemdCheck: NodeCheck {
  func run() throws(InstallerError) {
    // Earlier builders wrote 252 for every system, also for those that have less and ran their bundles.
    guard !manifest.toolVersion.isEarlierVersion(than: "0.2.0") else { return }
    let wanted = manifest.target.systemdVersion
    let version: Int? = try installedSystemd() ?? runningSystemd()
    guard let found = version, found < wanted else { return }
    addFinding(
      .system, "the bundle needs systemd \(wanted) or later, but this is systemd \(found)",
      help: "set target.systemd to \(found) in the node's profile and build again, or upgrade the system")
  }

  /// `systemd 252 (252.39-1~deb12u1)`.
  private func runningSystemd() -> Int? {
    guard context.isRunningSystem else { return nil }
    let run = tree.calls.run(["systemctl", "--version"], input: [], outputLimit: 256, milliseconds: 10_000)
    return run.status == 0 ? Self.number(in: run.output, after: "systemd ") : nil
  }

  /// systemd names its private library by its version, so no program has to run.
  private func installedSystemd() throws(InstallerError) -> Int? {
    var versions: [Int] = []
    let triplet = "\(manifest.target.architecture)-linux-gnu"
    for library in ["usr/lib/\(triplet)", "usr/lib", "usr/lib64", "lib"] {
      guard let folder = try tree.resolved(library + "/systemd"), try tree.status(folder)?.kind == .directory
      else { continue }
      versions += try tree.list(folder).compactMap {
        Self.number(in: Array($0.utf8), after: "libsystemd-shared-")
      }
    }
    return versions.max()
  }

  private static func number(in text: [UInt8], after start: String) -> Int? {
    guard text.starts(with: start.utf8) else { return nil }
    return Int(
      String(decoding: text.dropFirst(start.utf8.count).prefix { (48...57).contains($0) }, as: UTF8.self))
  }
}
