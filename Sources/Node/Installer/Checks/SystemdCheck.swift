internal import Bundles
internal import InstallerCalls

/// Checks that systemd is new enough. It ignores directives that it does not know, including those of sandboxes.
final class SystemdCheck: NodeCheck {
  func run() throws(InstallerError) {
    // Bundles built before 0.2.0 always ask for 252, even on older systems that run them correctly.
    guard !manifest.toolVersion.isEarlierVersion(than: "0.2.0") else { return }
    let requiredVersion = manifest.target.systemdVersion
    guard let version = try findInstalledVersion() ?? queryRunningVersion(), version < requiredVersion else {
      return
    }
    addFinding(
      .system, "the bundle needs systemd \(requiredVersion) or later, but this is systemd \(version)",
      help: "set target.systemd to \(version) in the node's profile and build again, or upgrade the system")
  }

  /// Returns the version that `systemctl --version` prints, as in `systemd 252 (252.39-1~deb12u1)`.
  private func queryRunningVersion() -> Int? {
    guard context.isRunningSystem else { return nil }
    let result = tree.calls.run(
      ["systemctl", "--version"], input: [], outputLimit: 256, milliseconds: 10_000)
    return result.status == 0 ? Self.number(in: result.output, after: "systemd ") : nil
  }

  /// Returns the highest version in the file names of systemd's private library, without running a program.
  private func findInstalledVersion() throws(InstallerError) -> Int? {
    var versions: [Int] = []
    let triplet = "\(manifest.target.architecture)-linux-gnu"
    for parent in ["usr/lib/\(triplet)", "usr/lib", "usr/lib64", "lib"] {
      guard let directory = try tree.resolved(parent + "/systemd"),
        try tree.status(directory)?.kind == .directory
      else { continue }
      versions += try tree.list(directory).compactMap {
        Self.number(in: Array($0.utf8), after: "libsystemd-shared-")
      }
    }
    return versions.max()
  }

  /// Returns the decimal number that follows a prefix, or `nil` if the text does not begin that way.
  private static func number(in text: [UInt8], after prefix: String) -> Int? {
    guard text.starts(with: prefix.utf8) else { return nil }
    let digits = text.dropFirst(prefix.utf8.count).prefix(while: ASCII.isDigit)
    return Int(String(decoding: digits, as: UTF8.self))
  }
}
