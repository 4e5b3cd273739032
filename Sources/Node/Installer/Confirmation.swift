internal import BundleReading
internal import Bundles
internal import InstallerCalls

/// A release that goes again unless somebody confirms it in time.
///
/// Its transaction stays open until then, so that the way back is that of every run that is cut off: nothing of the release
/// before has gone. A file beside the log says so; removing it is what confirms. Times are those of a clock that nobody sets
/// and that begins with each boot: the first reboot grants the time once more, the next one none.
struct Confirmation {
  let release: String
  /// How long there is time.
  let seconds: Int
  /// Whether a reboot has granted the time once more.
  let isRenewed: Bool

  init(release: String, seconds: Int, isRenewed: Bool = false) {
    (self.release, self.seconds, self.isRenewed) = (release, seconds, isRenewed)
  }

  private init?(_ bytes: [UInt8]) {
    let words = bytes.split { $0 == 32 || $0 == 10 }.map { String(decoding: $0, as: UTF8.self) }
    guard words.count >= 2, let seconds = Int(words[1]), seconds >= 0 else { return nil }
    self.init(release: words[0], seconds: seconds, isRenewed: words.count > 2)
  }

  /// The active release's, if it waits for one.
  static func pending(_ tree: NodeTree) throws(NodeFailure) -> Confirmation? {
    guard let bytes = try tree.read(Places.unconfirmed, limit: 256), let found = Confirmation(bytes),
      try InstalledRelease.name(tree, Places.current) == found.release,
      try tree.status(Places.log) != nil
    else { return nil }
    return found
  }

  /// Has the next switch wait for a confirmation. It is on the disk before the transaction's log is.
  func announce(_ tree: NodeTree) throws(NodeFailure) { try write(tree, to: Places.unconfirmed) }

  private func write(_ tree: NodeTree, to path: String) throws(NodeFailure) {
    let text = "\(release) \(seconds)\(isRenewed ? " again" : "")\n"
    try tree.create(path, mode: 0o644, isDurable: true) { file throws(NodeFailure) in
      try tree.write(Array(text.utf8), to: file, path)
    }
  }

  /// Nothing waits any more. Whoever runs this for a pending one confirms it.
  static func forget(_ tree: NodeTree) throws(NodeFailure) {
    guard try tree.status(Places.unconfirmed) != nil else { return }
    try tree.remove(Places.unconfirmed)
    try tree.sync(Places.state)
  }

  /// Why nothing else is installed meanwhile: the release may have to go.
  func refusal(_ title: String) -> Refusal {
    Refusal(
      rule: .unconfirmed, "the active release is not confirmed yet", subject: title,
      help: "run `imagegen-install confirm \(release.prefix(12))`, or `rollback` to leave it")
  }

  // MARK: Time

  /// Begins to count, now.
  static func count(_ tree: NodeTree) throws(NodeFailure) {
    try tree.writeVolatile("\(tree.calls.milliseconds())\n", to: Places.counting)
  }

  /// Milliseconds that are left; `nil` where nothing has counted since the boot.
  func left(_ tree: NodeTree) throws(NodeFailure) -> Int? {
    guard let bytes = try tree.read(Places.counting, limit: 64),
      let since = Int(String(decoding: bytes.filter { $0 != 10 }, as: UTF8.self))
    else { return nil }
    return max(0, since + seconds * 1000 - tree.calls.milliseconds())
  }

  /// The machine was started again: grants the time once more, or none if that has been done.
  func renew(_ tree: NodeTree) throws(NodeFailure) -> Int {
    guard !isRenewed else { return 0 }
    let fresh = Places.unconfirmed + Switching.nextSuffix
    try tree.remove(fresh)
    try Confirmation(release: release, seconds: seconds, isRenewed: true).write(tree, to: fresh)
    try tree.rename(fresh, to: Places.unconfirmed)
    try tree.sync(Places.state)
    try Self.count(tree)
    return seconds * 1000
  }
}

/// The unit that has the node go back when time is up, after a reboot as well. It waits itself, as a timer of systemd's own
/// would know neither how long an installation takes nor that the machine was started again.
struct ConfirmationUnit {
  static let name = "imagegen-unconfirmed.service"
  static let path = Places.units + name
  static let link = Places.units + "sysinit.target.wants/" + name

  /// Where the program outlives a reboot.
  private static let programs = [
    "usr/local/bin/imagegen-install", "usr/local/sbin/imagegen-install", "usr/bin/imagegen-install",
    "usr/sbin/imagegen-install",
  ]

  /// Nothing of a release is needed for it, and little of a boot: whatever a release breaks, this has to run.
  static func text(program: String) -> String {
    """
    # Written by imagegen-install.
    [Unit]
    Description=Return to the previous release unless the active one is confirmed
    ConditionPathExists=/\(Places.unconfirmed)
    DefaultDependencies=no
    After=local-fs.target
    RequiresMountsFor=/\(Places.state) /\(Places.releases)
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

  /// The program that the unit runs.
  static func program(in tree: NodeTree) throws(NodeFailure) -> String? {
    for path in programs {
      if let found = try tree.resolved(path), let status = try tree.status(found), status.kind == .file,
        status.mode & 0o111 != 0
      {
        return path
      }
    }
    return nil
  }

  /// Removes what a run has left that was cut off in `write`. Where that fails, the next `write` does it.
  static func removeUnfinished(from tree: NodeTree) {
    let fresh = path + Switching.nextSuffix
    _ = lenient { () throws(NodeFailure) in if try tree.status(fresh) != nil { try tree.remove(fresh) } }
  }

  /// Writes the unit where it differs, and has it on the disk. Says whether it has differed.
  static func write(to tree: NodeTree, program: String) throws(NodeFailure) -> Bool {
    let bytes = Array(text(program: program).utf8)
    let isFile = try tree.status(path)?.kind == .file
    let written = isFile ? try tree.read(path, limit: UnitText.limit) : nil
    if written != bytes {
      let fresh = path + Switching.nextSuffix
      try tree.remove(fresh)
      try tree.create(fresh, mode: 0o644, isDurable: true) { file throws(NodeFailure) in
        try tree.write(bytes, to: file, fresh)
      }
      try tree.rename(fresh, to: path)
      try tree.sync(Places.parent(path))
    }
    try tree.makeFolders(Places.parent(link))
    guard try tree.link(link) != "/" + path else { return written != bytes }
    try tree.remove(link)
    try tree.makeLink("/" + path, at: link)
    try tree.sync(Places.parent(link))
    try tree.sync(Places.parent(Places.parent(link)))
    return true
  }
}
