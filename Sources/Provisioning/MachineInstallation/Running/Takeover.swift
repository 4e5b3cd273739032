internal import Diagnostics
internal import Digests
internal import DiskGuard
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import Host
internal import NodeConnections
internal import Pipeline
internal import PortableInstaller

/// The installation of Debian over a running Linux: kexec starts the boot image, and ssh brings it the rest.
struct Takeover: Sendable {
  /// A machine that has passed all checks.
  struct Target: Sendable {
    let node: PortableNode
    let machine: RunningMachine
    /// The login that its running system accepts.
    let host: RemoteHost
    let key: RunningMachine.KeyFile
  }

  let target: Target
  let order: InstallOrder
  let parts: InstallerParts
  /// imagegen-install, which makes the system call.
  let program: CheckedFile
  /// Sends the disks' passphrases, once the installer runs.
  let installation: NodeInstallation

  private var node: Node { target.node.node }
  private var shell: NodeShell { installation.shell }
  private var watch: InstallerWatch {
    InstallerWatch(node: node, nonce: order.nonce, shell: shell, tell: installation.tell)
  }
  /// In memory, so that a reset finds the old system as it was.
  private static let place: String = "/run/imagegen-kexec"

  /// Makes the installer, and Debian's root file system if the cache lacks it.
  init(_ target: Target, _ installation: NodeInstallation, _ options: InstallerParts.Options)
    throws(CommandFailure)
  {
    (self.target, self.installation) = (target, installation)
    let directory: String = "\(installation.directory)/\(installation.node.name.value).installer"
    let bytes: [UInt8] = try InstallerFile(for: .x86_64).require()
    do throws(HostError) {
      try HostFile.makeDirectories(directory, mode: 0o700)
      program = try CheckedFile("imagegen-install", bytes, in: directory)
    } catch {
      throw .environment(error)
    }
    order = try InstallOrder(
      .ssh, on: WipeTerms(named: target.machine.disks.map(\.name)), replacing: target.machine.nonce)
    parts = try InstallerParts(target.node, order, drivers: target.machine.drivers, in: directory, options)
  }

  /// What shows only when the installer is made.
  var objection: Objection? {
    guard target.machine.memory < parts.memory else { return nil }
    return Objection(
      "has \(target.machine.memory >> 20)MiB of memory, and installing Debian needs about \(parts.memory >> 20)MiB",
      "give the machine more memory, or leave out some `packages`")
  }

  func carryOut() async throws(Objection) {
    installation.pin()
    try await startInstaller()
    let state: InstallerState = try await watch.installer(after: target.machine.boot, on: target.host)
    do throws(Objection) {
      try compare(state)
      try await installation.sendPassphrases()
      installation.tell("gets Debian: \(parts.root.size >> 20) MiB")
      try await send([parts.root], to: "/install/incoming", on: node.installer)
    } catch {
      await watch.release()
      throw Objection(error.text + InstallerWatch.returns, InstallerWatch.again)
    }
    // The last step before the wipe. If its answer is lost, nobody knows whether that has begun.
    try await send([parts.archive], to: "/install/incoming", on: node.installer)
    try await watch.installation()
    try await watch.system()
  }

  private func startInstaller() async throws(Objection) {
    let unchanged: String = "; its system runs as before"
    let (mount, unmount) = (
      "mount -t tmpfs -o mode=700,size=50% imagegen \"$1\"", "umount -l \"$1\"; rmdir \"$1\""
    )
    installation.tell("gets the installer: \((parts.kernel.size + parts.initrd.size) >> 20) MiB")
    do throws(Objection) {
      let made = try await run("\(unmount); mkdir \"$1\" && \(mount)", [Self.place])
      guard made.status == 0 else {
        throw Objection("cannot keep the installer in memory: \(made.lastErrors)", InstallerWatch.again)
      }
      try await send([program, parts.kernel, parts.initrd], to: Self.place, on: target.host)
      try await load()
    } catch {
      _ = try? await run(unmount, [Self.place])
      throw Objection(error.text + unchanged, error.help)
    }
    await shell.disconnect(target.host)
    installation.tell("starts the installer; until its disk is claimed, a reset brings the old system back")
  }

  private func load() async throws(Objection) {
    let arguments: [String] = [
      Self.place, target.key.path, target.key.member, parts.commandLine.joined(separator: " "),
    ]
    let result: HostProgram.Result
    do throws(ConnectionFailure) {
      result = try await shell.run(Resource.startInstaller, arguments, on: target.host, seconds: 600)
    } catch {
      // The machine may be on its way.
      if error.isSilence { return }
      throw Objection(error.message, InstallerWatch.again)
    }
    guard result.status != 0 else { return }
    let said: JSONValue? = result.errors.split(separator: 10).last.flatMap {
      try? JSONReader.parse(Array($0))
    }
    throw Objection(
      "cannot start the installer: \(said?["message"]?.text ?? result.lastErrors)",
      (said?["help"]?.text.map { $0 + ", or " } ?? "")
        + "install it from `\(imagegen: .image, node.name.value, "--format", "iso")`")
  }

  /// Another kernel may find other disks.
  private func compare(_ state: InstallerState) throws(Objection) {
    if let reason = state.unfit.first {
      throw Objection("is not the machine of its profile in the installer: \(reason)", InstallerWatch.again)
    }
    for (name, disk) in target.machine.matched where !disk.resembles(state.disks[name]) {
      throw Objection("has another disk in the installer than \(disk.text)", InstallerWatch.again)
    }
  }

  private func send(_ files: [CheckedFile], to directory: String, on host: RemoteHost)
    async throws(Objection)
  {
    for file in files {
      let transfer = FileTransfer(shell: shell, host: host, tell: installation.tell)
      if let reason = await transfer.send(file, to: directory) {
        throw Objection(reason, InstallerWatch.again)
      }
    }
  }

  private func run(_ script: String, _ arguments: [String]) async throws(Objection) -> HostProgram.Result {
    do throws(ConnectionFailure) { return try await shell.run(script, arguments, on: target.host) } catch {
      throw Objection(error.message, InstallerWatch.again)
    }
  }
}
