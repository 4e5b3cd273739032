internal import Diagnostics
internal import DiskPlanning
internal import Encodings
internal import FleetModel
internal import Host
internal import NixOSAnywhere
internal import NodeConnections
internal import SecretStore

/// The installation of one node, on a machine that has passed all checks.
struct NodeInstallation: Sendable {
  @Indirect private(set) var node: Node
  let machine: WaitingMachine
  /// The installer's, which the operator has checked.
  let hostKey: HostKey
  let request: InstallRequest
  let shell: NodeShell
  /// For files of this run.
  let directory: String
  let tell: @Sendable (String) -> Void

  private var system: WaitingMachine.System { machine.system }
  private static let retry = "correct that, then run the same command again before the machine restarts"

  func carryOut() async throws(Objection) {
    switch node.installMethod {
    case .nixosAnywhere: try await installNixOS()
    case .ownInstaller: try await installDebian()
    }
  }

  /// A Debian node does the rest by itself.
  private func installDebian() async throws(Objection) {
    try await sendPassphrases()
    pin()
    let progress: String = machine.hasServer ? "`\(imagegen: .bootList, "--to", "DIR")`" : "its console"
    tell("has what it needs and installs Debian by itself; \(progress) shows its progress")
  }

  func sendPassphrases() async throws(Objection) {
    for (secret, bytes) in try InstallSecrets(node, request).passphrases() {
      try await send(bytes, to: DiskPlan.passphrasePath(of: secret))
    }
  }

  /// Pins the installed system's host key, which is the installer's unless another is given.
  func pin(_ key: String? = nil) {
    do throws(SecretError) {
      try request.pin(node, installedWith: key ?? hostKey.text)
    } catch {
      tell(
        "its host key is not pinned: \(error.message); `\(imagegen: .deploy, node.fleet)` shows how to pin it"
      )
    }
  }

  private func installNixOS() async throws(Objection) {
    if case let named = request.namedDevices(of: node), !named.isEmpty {
      try await run("mkdir -p /run/imagegen && printf %s \"$1\" >> /run/imagegen/wipe", [named])
    }
    if system == .image {
      // NixOS's installer has neither the order nor the programs that mark the disk and report.
      let luggage = try await run(
        """
        set -e
        cd /run/imagegen
        [ -e claimed ] || imagegen-claim >&2
        mkdir -p bin && cp /sbin/imagegen-* bin/ && cp /etc/imagegen/node /proc/cmdline . && touch wipe
        tar -c -f - bin node cmdline server claimed wipe
        """)
      tell("claimed its disk")
      try await nixosAnywhere(["kexec"])
      try await send(luggage, to: "/run/imagegen/carried")
      try await run("cd /run/imagegen && tar -x -f carried")
    }
    try await nixosAnywhere(["disko", "install"])
    pin(await request.ownSystems?.system(of: node.name.value)?.extraFiles.publicHostKey)
    if system != .installer {
      // Another kernel may have another name for the disk. A report that is lost is repeated at the next network boot.
      try await run(
        """
        cd /run/imagegen && sync && basename "$(readlink -f "$1")" > target || exit
        PATH=$PWD/bin:$PATH IMAGEGEN_NODE=$PWD/node IMAGEGEN_CMDLINE=$PWD/cmdline imagegen-installed || [ -e installed ]
        """, node.machineDisks.prefix(1).map(\.device.value.description))
    }
    try await nixosAnywhere(["reboot"])
    tell(
      system == .installer
        ? "is installed; if a boot server knows it, run `\(imagegen: .bootInstalled)`" : "is installed")
    if RestoreHold(of: node) != nil { tell(RestoreHold.nextStep(for: node.identity)) }
  }

  /// Runs phases of nixos-anywhere within their time limits.
  private func nixosAnywhere(_ phases: [String]) async throws(Objection) {
    tell("nixos-anywhere: " + phases.joined(separator: ", "))
    let ownSystem = await request.ownSystems?.system(of: node.name.value)
    var words =
      if let ownSystem { ownSystem.arguments(phases: phases) } else { try generatedArguments(phases) }
    // The operator's ssh configuration knows the node by this name.
    if let host = words.dropLast().firstIndex(of: "--target-host") {
      words[host + 1] = "root@" + node.installer.destination
    }
    if let kexec = request.kexec { words += ["--kexec", WorkingFolder().absolute(kexec)] }
    let seconds = NixOSAnywhereCommand.timeLimits.filter { phases.contains($0.phase) }.map(\.seconds).reduce(
      0, +)
    let options: [String]
    do throws(ConnectionFailure) { options = try await shell.options(for: node.installer) } catch {
      throw Objection(error.message, Self.retry)
    }
    let variables = try host { () throws(HostError) in try checkingHostKeys(options) }
    let start = variables + ["timeout", "--foreground", "\(seconds)"]
    let command =
      if let ownSystem {
        try ownSystem.addingFiles(to: ["env"] + start + words)
      } else {
        try InstallSecrets(node, request).lent(words, after: ["env", "--chdir", request.out] + start)
      }
    let result: HostProgram.Result
    do throws(HostError) {
      result = try await HostProgram.runAside(command, limit: 1 << 30, seconds: seconds + 60)
    } catch {
      throw Objection("is not installed: \(error.message)", Self.retry)
    }
    guard result.status == 0 else {
      let reason = result.status == 124 ? "took longer than \(seconds) s" : "exited with \(result.status)"
      throw Objection(
        "is not installed: nixos-anywhere \(reason) in \(phases.joined(separator: ",")): \(result.lastErrors)",
        Self.retry)
    }
  }

  /// Returns the command that installs the generated flake, whose paths are relative to the output directory.
  private func generatedArguments(_ phases: [String]) throws(Objection) -> [String] {
    guard node.outputs.contains(.nixos), node.ownConfiguration == nil,
      let command = NixOSAnywhereCommand(for: node)
    else { throw Objection("has no NixOS configuration to install", "add nixos to its `outputs`") }
    return command.arguments(fleetDirectory: node.fleet.description, phases: phases)
  }

  /// Variables for nixos-anywhere. It turns host key checks off, and ssh takes the first value of an option: so it gets an
  /// ssh that has turned them on before.
  private func checkingHostKeys(_ options: [String]) throws(HostError) -> [String] {
    let programs = "\(directory)/\(node.name.value).bin"
    let script = """
      #!/bin/sh
      PATH=${PATH#*"${0%/*}":} exec ssh \(options.map(shellWord).joined(separator: " ")) "$@"

      """
    try HostFile.makeDirectories(programs, mode: 0o700)
    try HostFile.write(Array(script.utf8), to: programs + "/ssh", mode: 0o700)
    // On a file system with noexec, the shell would silently take the next ssh.
    guard HostProgram.find(programs + "/ssh") != nil else {
      throw HostError(operation: "run programs in", path: programs, errno: 13)
    }
    return [
      "PATH=\(programs):\(HostEnvironment.value("PATH") ?? "/usr/bin:/bin")"
    ]
  }

  /// Inside the script: busybox's head would read what follows it too.
  private func send(_ bytes: [UInt8], to path: String) async throws(Objection) {
    let text = String(decoding: Base64.standard(bytes), as: UTF8.self)
    try await run(
      "umask 077; mkdir -p \"${1%/*}\" && echo \(text) | base64 -d > \"$1.new\" && mv \"$1.new\" \"$1\"",
      [path])
  }

  @discardableResult
  private func run(_ script: String, _ arguments: [String] = []) async throws(Objection) -> [UInt8] {
    let result: HostProgram.Result
    do throws(ConnectionFailure) {
      result = try await shell.run(
        script, arguments, on: node.installer, route: .fresh, seconds: 600)
    } catch {
      throw Objection(error.message, Self.retry)
    }
    guard result.status == 0 else { throw Objection("is not installed: \(result.lastErrors)", Self.retry) }
    return result.output
  }

  private func host<Value>(_ body: () throws(HostError) -> Value) throws(Objection) -> Value {
    do throws(HostError) { return try body() } catch {
      throw Objection("is not installed: \(error.message)", Self.retry)
    }
  }
}
