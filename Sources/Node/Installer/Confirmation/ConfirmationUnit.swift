internal import Bundles
internal import InstallerCalls

/// The systemd unit that rolls back an unconfirmed release when its time is up, even after a reboot.
///
/// The unit does its own waiting, because a timer would know neither how long an installation takes nor about a reboot.
enum ConfirmationUnit {
  static let name: String = BundleManifest.Unit.confirmationCountdown
  static let path: String = NodePaths.unitDirectory + name
  static let link: String = NodePaths.unitDirectory + "sysinit.target.wants/" + name

  /// The paths at which the installer survives a reboot.
  private static let programPaths: [String] = [
    "usr/local/bin/imagegen-install", "usr/local/sbin/imagegen-install", "usr/bin/imagegen-install",
    "usr/sbin/imagegen-install",
  ]

  /// Installs and starts the unit that rolls the release back unless it is confirmed, even if this process dies.
  static func arm(for confirmation: PendingConfirmation, in context: InstallerContext) throws(InstallerError)
  {
    let tree = context.tree
    let program = try findProgram(in: tree)
    if context.isRunningSystem, context.options.managesUnits {
      try requireRollbackSupport(of: program, in: tree)
    }
    let hasChanged = try install(in: tree, program: program)
    try confirmation.write(to: tree)
    guard context.options.managesUnits else { return }
    _ = ignoringIOErrors { () throws(InstallerError) in try PendingConfirmation.startCountdown(in: tree) }
    if hasChanged { try context.serviceManager.run(["daemon-reload"], failureCode: .manager) }
    try context.serviceManager.run(["restart", name], failureCode: .manager)
  }

  /// Removes the file that an interrupted write of the unit has left. If that fails, the next write removes it.
  static func removeTemporaryFile(from tree: NodeTree) {
    let temporaryPath = path + NodePaths.temporarySuffix
    _ = ignoringIOErrors { () throws(InstallerError) in
      if try tree.status(temporaryPath) != nil { try tree.remove(temporaryPath) }
    }
  }

  /// Returns the path of the installed copy of this program, which the unit runs.
  private static func findProgram(in tree: NodeTree) throws(InstallerError) -> String {
    for path in programPaths where try tree.isExecutable(path) { return path }
    throw InstallerError(
      .layout, "--confirm-within needs this program in a place that a reboot keeps",
      help: "copy it to /usr/local/bin/imagegen-install")
  }

  /// Throws if the installed program is too old to know `--unless-confirmed`.
  private static func requireRollbackSupport(of program: String, in tree: NodeTree) throws(InstallerError) {
    let help = tree.calls.run(
      ["/" + program, "--help"], input: [], outputLimit: 1 << 14, milliseconds: 10_000)
    guard ByteMatcher.contains(help.output, subsequence: Array("--unless-confirmed".utf8)) else {
      throw InstallerError(
        .layout, "/\(program) is an older version, which cannot roll back automatically",
        help: "copy this program to /\(program)")
    }
  }

  /// Writes and enables imagegen-unconfirmed.service durably. Returns whether that has changed anything.
  private static func install(in tree: NodeTree, program: String) throws(InstallerError) -> Bool {
    let content = Array(unitFile(running: program).utf8)
    let isFile = try tree.status(path)?.kind == .file
    let existingContent = isFile ? try tree.read(path, limit: UnitText.limit) : nil
    if existingContent != content { try tree.writeAtomically(content, to: path, isDurable: true) }
    let linkDirectory = NodePaths.parent(of: link)
    try tree.makeDirectories(linkDirectory)
    guard try tree.link(link) != "/" + path else { return existingContent != content }
    try tree.remove(link)
    try tree.makeLink("/" + path, at: link)
    try tree.sync(linkDirectory)
    try tree.sync(NodePaths.parent(of: linkDirectory))
    return true
  }

  /// Returns the unit's text. It needs nothing of a release and little of the boot, as it must run whatever a release breaks.
  private static func unitFile(running program: String) -> String {
    """
    # Written by imagegen-install.
    [Unit]
    Description=Return to the previous release unless the active one is confirmed
    ConditionPathExists=/\(NodePaths.unconfirmed)
    DefaultDependencies=no
    After=local-fs.target
    RequiresMountsFor=/\(NodePaths.stateDirectory) /\(NodePaths.releases)
    Conflicts=shutdown.target
    Before=shutdown.target
    StartLimitIntervalSec=0

    [Service]
    Type=exec
    ExecStart=/\(program) rollback --for-good --unless-confirmed
    Restart=on-failure
    RestartSec=5s
    RestartPreventExitStatus=42

    [Install]
    WantedBy=sysinit.target

    """
  }
}
