internal import Diagnostics
internal import Encodings
internal import FleetModel

/// What a node needs after its next start, and would not find in memory.
struct MemoryCheck {
  let node: Node
  let disk: DiskRequest

  private var name: String { node.name.value.description }

  private var hasPersistVolume: Bool { disk.mountedVolumes.contains { $0.mountPoint.value == "/persist" } }

  /// The directory on a disk that the advice suggests.
  private var persistentDirectory: String { hasPersistVolume ? "/persist" : "/nix/persist" }

  var report: Report {
    var report: Report = Report()
    for finding in [secrets, records].compactMap(\.self) + lastingDisposablePaths
      + node.services.flatMap(data(of:))
    {
      report.add(finding)
    }
    return report
  }

  /// The errors about entries of `may-lose` that are on a disk, and so have no effect.
  private var lastingDisposablePaths: [Diagnostic] {
    disk.disposablePaths.filter { !disk.isInMemory($0.value) }.map { path in
      finding(
        .recordsInMemory, "\(path.value) is not in memory on \(name)", at: path.span,
        help: "remove it from `may-lose`")
    }
  }

  private var secrets: Diagnostic? {
    if let delivery = node.deliveries.first(where: { disk.isInMemory($0.path.value) }) {
      return describeLostSecret(delivery.path.value, at: delivery.path.span, hasOwnPath: delivery.hasOwnPath)
    }
    guard let path = node.builtSecrets.first(where: disk.isInMemory) else { return nil }
    let span = path == node.clusterConfig?.path.value ? node.clusterConfig?.path.span : nil
    // A node starts its services without the files that the build makes, such as the console's password.
    return describeLostSecret(path, at: span, hasOwnPath: span != nil, severity: .warning)
  }

  private func describeLostSecret(
    _ path: TargetPath, at span: Span?, hasOwnPath: Bool, severity: Severity? = nil
  ) -> Diagnostic {
    let directory = persistentDirectory + "/secrets"
    let change =
      hasOwnPath ? "change this path to one in \(directory)" : "set `secrets-directory: \(directory)`"
    return finding(
      .secretInMemory, "\(path) is gone when \(name) starts again", at: span ?? node.name.span,
      help: "\(change), or add a volume for the file", severity: severity)
  }

  private func data(of service: Service) -> [Diagnostic] {
    let states: [(path: Sourced<String>, volume: String)] = service.state.map { state in
      (state.hostPath, "/var/lib")
    }
    let written: [(path: Sourced<String>, volume: String)] = service.writablePaths.filter { path in
      DataPath.isForData(path.value.description)
    }.map { ($0.map(\.description), $0.value.description) }
    return (states + written).filter { isLost($0.path.value) && !service.mayLose($0.path.value) }.map {
      path, volume in
      finding(
        .stateInMemory, "\(service.name.value) loses its data in \(path.value) when \(name) starts again",
        at: path.span ?? service.name.span,
        help: "add a volume for \(volume); or, if the service can rebuild it, "
          + service.edit(acceptingLossOf: path.value))
    }
  }

  /// imagegen does not mount these itself: the mount would hide what a running node has there.
  private var records: Diagnostic? {
    var lost: [(path: String, content: String)] = [
      ("/var/lib/nixos", "the numbers of its accounts"), ("/var/lib/imagegen", "its history of releases"),
    ]
    if node.firstBoot.isEnabled.value, node.services.contains(where: { $0.join != nil || $0.setup != nil }) {
      lost.append(("/var/lib/" + node.firstBoot.stateDirectory.value, "the marks of its first boot"))
    }
    lost.removeAll { !isLost($0.path) }
    guard !lost.isEmpty else { return machineID }
    let place: String = persistentDirectory
    var lines: [String] = lost.map {
      #"fileSystems."\#($0.path)" = { device = "\#(place)\#($0.path)"; fsType = "none"; options = [ "bind" ]; };"#
    }
    // NixOS mounts /nix early by itself.
    if hasPersistVolume { lines.append(#"fileSystems."/persist".neededForBoot = true;"#) }
    let directories: String = lost.map(\.path).joined(separator: " ")
    let disposable = (disk.disposablePaths.map(\.value.description) + lost.map(\.path)).joined(
      separator: ", ")
    if losesMachineID {
      lost.append(("/etc/machine-id", "its machine ID"))
      lines.append(#"environment.etc.machine-id.source = "\#(place)/etc/machine-id";"#)
    }
    let paths: String = lost.map(\.path).joined(separator: " ")
    let contents: String = lost.map { "\($0.content) (\($0.path))" }.joined(separator: ", ")
    return finding(
      .recordsInMemory, "at each start, \(name) loses \(contents)", at: node.name.span,
      help: """
        add a volume for /var/lib before you install it; if it runs already, run \
        `mkdir -p \(place) \(directories) && cp -a --parents \(paths) \(place)` there, and add these lines to a module \
        in `nix`: `\(lines.joined(separator: " "))`; or, to do without them, set `may-lose: [\(disposable)]` in `disk`
        """, severity: keepsData ? nil : .warning)
  }

  /// Whether a service has data or a membership that outlasts a start, and so depends on the node's records.
  private var keepsData: Bool {
    node.services.contains { service in
      let directories = service.dataDirectories
      return service.join != nil || service.setup != nil
        || (directories.isEmpty ? service.hasData : !directories.allSatisfy(service.mayLose))
    }
  }

  private var losesMachineID: Bool {
    isLost("/etc/machine-id") && !OwnDiskCheck.mentions(["machine-id", "machine_id"], on: node)
      && !node.kernelArguments.contains { $0.value.hasPrefix("systemd.machine_id=") }
  }

  /// A node works with a new machine ID, but `journalctl` then shows only the current boot.
  private var machineID: Diagnostic? {
    guard losesMachineID else { return nil }
    return finding(
      .recordsInMemory, "at each start, \(name) loses its machine ID (/etc/machine-id)", at: node.name.span,
      help: "add `systemd.machine_id=ID` to `kernel.arguments`, with the ID that `systemd-id128 new` prints",
      severity: .note)
  }

  /// A user's module may mount the path or a directory above it, also through impermanence or preservation.
  private func isLost(_ path: String) -> Bool {
    let parts: [Substring] = path.split(separator: "/")
    let places: [String] = parts.indices.map { "\"/" + parts[...$0].joined(separator: "/") + "\"" }
    let isMounted: Bool =
      OwnDiskCheck.mentions(places.map { "fileSystems." + $0 }, on: node)
      || OwnDiskCheck.mentions(["persistence", "preservation", "\"bind\""], on: node)
        && OwnDiskCheck.mentions(places, on: node)
    let isAccepted = disk.disposablePaths.contains { $0.value.description == path }
    return TargetPath(path).map(disk.isInMemory) == true && !isMounted && !isAccepted
  }

  private func finding(
    _ rule: Rule, _ message: String, at span: Span?, help: String, severity: Severity? = nil
  ) -> Diagnostic {
    let labels: [Label] =
      disk.inMemory.first?.mountPoint.span.map { [Label("directories in memory", at: $0)] } ?? []
    return Diagnostic(rule, message, at: span, related: labels, help: help, severity: severity, node: name)
  }
}

extension Rule {
  static let secretInMemory = Rule(
    "NX032", "secret-in-memory",
    finds: "A secret that is delivered into a directory in memory.",
    why: "The installation delivers it once. After the next start it is missing, and the service fails.",
    example: "disk: {tmpfs: {/: 2GiB}, volumes: {nix: rest}}  # and secrets in /etc/nixos/secrets",
    instead: "secrets-directory: /var/lib/secrets  # on a volume")

  static let stateInMemory = Rule(
    "NX033", "state-in-memory", stopsOnlyReleases: true,
    finds: "A service whose state directory is in memory.",
    why: """
      The service starts without its data each time the node starts. If it can rebuild the directory, as a cache can, \
      name that in its `may-lose`.
      """,
    example: "disk: {tmpfs: {/: 2GiB}, volumes: {nix: rest}}",
    instead: "disk: {tmpfs: {/: 2GiB}, volumes: {nix: 40GiB, data: rest}}")

  static let recordsInMemory: Rule = Rule(
    "NX036", "records-in-memory", stopsOnlyReleases: true,
    finds: """
      A NixOS node that has the records of NixOS or of imagegen in memory. It is a warning if no service keeps data \
      there.
      """,
    why: """
      NixOS numbers the accounts anew at each boot, so a service can come to own another's files. The node also forgets \
      which releases it has run, and repeats its first-boot steps. If a module from a flake input keeps these \
      directories, name them in `disk.may-lose`.
      """,
    example: "disk: {tmpfs: {/: 2GiB}, volumes: {nix: 40GiB, persist: rest}}",
    instead: "disk: {tmpfs: {/: 2GiB}, volumes: {nix: 40GiB, data: rest}}")
}
