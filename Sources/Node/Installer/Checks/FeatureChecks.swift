internal import Bundles
internal import InstallerCalls

/// Checks that the node has the programs, accounts, kernel settings and modules that the release needs.
final class FeatureChecks: NodeCheck {
  func run() throws(InstallerError) {
    for command in manifest.commands where try !hasProgram(command) {
      addFinding(
        .command, "program '\(command)' is missing", subject: command,
        help: "install the package that contains it")
    }
    try checkAccounts()
    guard context.isRunningSystem else { return }
    for setting in manifest.kernelSettings where try tree.status(KernelSettings.path(of: setting)) == nil {
      addFinding(.kernel, "the kernel has no setting '\(setting)'", subject: setting)
    }
    try checkKernelModules()
  }

  /// Checks that each user and file owner exists, unless the release creates it.
  private func checkAccounts() throws(InstallerError) {
    let accounts = try Accounts(tree)
    for user in manifest.users where !user.isMade && accounts.owner(named: user.name) == nil {
      addFinding(.account, "no user named '\(user.name)'", subject: user.name, help: "create this user")
    }
    let createdUsers = Set(manifest.users.filter { $0.isMade }.map { $0.name })
    for file in manifest.files
    where accounts.owner(named: file.owner) == nil && !createdUsers.contains(file.owner) {
      addFinding(.account, "no user named '\(file.owner)'", subject: file.path)
    }
  }

  /// Checks that each module is installed, built in or loaded.
  private func checkKernelModules() throws(InstallerError) {
    guard !manifest.kernelModules.isEmpty else { return }
    var listing: [UInt8] = []
    let prefix = manifest.isForNixOS ? "run/booted-system/kernel-modules/" : ""
    let directory = prefix + "lib/modules/" + tree.calls.name(.release)
    for path in ["\(directory)/modules.dep", "\(directory)/modules.builtin"] {
      if let file = try tree.resolved(path) { listing += try tree.read(file, limit: 8 << 20) ?? [] }
    }
    listing += try tree.read("proc/modules", limit: 1 << 20) ?? []
    let available = Set(listing.split(separator: ASCII.newline).map { Self.moduleName(inLine: $0) })
    for module in manifest.kernelModules where !available.contains(Self.normalized(Array(module.utf8)[...])) {
      addFinding(.kernel, "the kernel has no module '\(module)'", subject: module)
    }
  }

  /// Returns the first word of a line, without its directory and its ending, such as `.ko.xz`.
  private static func moduleName(inLine line: ArraySlice<UInt8>) -> String {
    let path = line.prefix { $0 != ASCII.colon && $0 != ASCII.space }
    let fileName = path.split(separator: ASCII.slash).last ?? path
    return normalized(fileName.prefix { $0 != ASCII.dot })
  }

  /// Returns a module's name with underscores for hyphens, which the kernel treats alike.
  private static func normalized(_ name: ArraySlice<UInt8>) -> String {
    String(decoding: name.map { $0 == ASCII.hyphen ? UInt8(ascii: "_") : $0 }, as: UTF8.self)
  }
}
