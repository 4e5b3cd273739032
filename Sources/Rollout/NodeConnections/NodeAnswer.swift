public import Bundles
public import Diagnostics
internal import Encodings

/// What was found on a node.
public struct NodeAnswer: Hashable, Sendable {
  /// SHA-256 of the installer, in hexadecimal; `nil` if there is none.
  public let installer: String?
  /// Its version; `nil` if there is none that runs.
  public let installerVersion: DottedVersion?
  /// What it runs; `nil` for a bare machine.
  @Indirect public private(set) var status: NodeStatus?
  /// As `uname -m` says it.
  public let architecture: String
  /// As it is configured, or else as the kernel has it.
  public let hostName: String?
  /// `debian 12`.
  public let system: String
  /// Changes with every boot.
  public let bootID: String
  /// `FLEET/NODE`, if the machine was given to a node.
  public let identity: String?
  /// Whether the node trusts any release key.
  public var hasKeys: Bool { !trust.keys.isEmpty || trust.fault != nil }
  /// Its release keys.
  public let trust: NodeTrust
  /// The history of its secrets.
  public let kept: KeptSecrets
  /// Whether a switch or another installation is in progress.
  public let isBusy: Bool
  /// Whether the node was removed from its clusters.
  public let isRemoved: Bool
  /// How imagegen has begun to leave it.
  public let departure: DeparturePlan.Kind?
  /// Whether its tasks after an update have not succeeded since its last step.
  public let owesUpdateTasks: Bool
  /// Whether the installed kernel or libraries take effect only after a reboot.
  public let needsReboot: Bool
  /// SHA-256 of the secret files that exist, by path.
  public let secrets: [String: String]
  /// SHA-256 of the private Ed25519 host key that a NixOS node uses, wherever that file is.
  public let hostKeyDigest: String?
  /// The partitions to which the running NixOS system writes GRUB.
  public let efiPartitions: BootLoaderTargets
  /// The certificate files that exist, by path.
  public let certificates: [String: [UInt8]]
  /// What rollouts have done to it.
  @Indirect public private(set) var history: NodeHistory
  /// What had happened to its data before it was restored.
  public let restoredHistory: RestoredHistory
  /// Units of its profile that are active although it has no release.
  public let unmanagedUnits: [String]
  /// Any units of the machine that have failed, or wait for a restart.
  public let failingUnits: [String]
  /// The files with which netplan or ifupdown configure its interfaces.
  public let networkFiles: [String]
  /// The lines of its units that set `DIRECTORIES` or `SKIP`, each after its file's name and a colon.
  public let backupSettings: [String]
  /// The holds that rollouts have placed for one-way tasks, whichever release they are for.
  public let oneWayHolds: [OneWayHold]
  /// The addresses of its interfaces.
  public let addresses: [String]
  /// Its mdraid arrays, in order of name.
  public let arrays: [RunningArray]
  /// Where ufw is enabled, its rules as `iptables -S` and `ip6tables -S` print them.
  public let ufw: [String]
  public let ufw6: [String]
  /// Why some of them are unknown.
  public let ufwFault: String?
  /// Where it has mounted file systems, and where its fstab has some.
  public let mountPoints: [String]
  public let fstabPlaces: [String]
  /// When the node began a comparison that found its release intact, in nanoseconds since 1970 by its own clock.
  private let attestationTime: Int?
  /// Why a part of this answer is missing. Only a question with `toleratesFaults` gets such an answer.
  public let fault: NodeFault?
  /// Whether the question's spare installer has answered, as the node's own cannot.
  public let isBorrowed: Bool

  /// Reads the answer.
  init(_ output: [UInt8], to question: NodeQuestion = NodeQuestion(), isBorrowed: Bool = false) {
    let lines = AnswerLines(output)
    let (lists, values) = (lines.lists, lines.values)
    let json = { (key: String) in values[key].flatMap { try? JSONReader.parse(Array($0.utf8)) } }
    let files = { (kind: String, paths: [String]) in
      paths.enumerated().reduce(into: [String: String]()) { $0[$1.element] = values["\(kind).\($1.offset)"] }
    }
    let report = json("status").flatMap(InstallerStatus.init)
    installer = values["installer"].map { String($0.prefix(64)) }
    installerVersion = values["installer.version"].flatMap { $0.isEmpty ? nil : DottedVersion($0) }
    let units: UnitStates = UnitStates(lists["units"] ?? [])
    isBusy = units.isSwitching || report?.isRunning == true
    let drift: DriftStatement? = json("attest").flatMap(DriftStatement.init)
    // A switch may remove the files that are being compared.
    let isUnattested: Bool = lists["attest.log"] != nil && drift == nil && report?.active != nil && !isBusy
    let unattested: String? =
      isUnattested ? NodeFault(log: lists["attest.log"] ?? [], isBorrowed: isBorrowed).reason : nil
    attestationTime = drift?.differences.isEmpty == true ? values["attest.time"].flatMap { Int($0) } : nil
    let status: NodeStatus? =
      NodeStatus(
        nixos: values, kept: lists["nixos.kept"] ?? [], directories: lists["nixos.directory"] ?? [],
        heldNames: lists["nixos.held"] ?? [], lease: report?.lease)
      ?? report.map { NodeStatus($0, drift: drift, unattested: unattested) }
    self.status = status
    self.isBorrowed = isBorrowed
    if let reason = lists["unreadable"]?.first {
      fault = NodeFault(.machine, reason)
    } else if status == nil, values["release"] != nil {
      fault = NodeFault(log: lists["status.log"] ?? [], isBorrowed: isBorrowed)
    } else {
      fault = nil
    }
    architecture = values["architecture"] ?? ""
    hostName = values["hostname"]
    system = values["system"] ?? ""
    bootID = values["boot"] ?? ""
    identity =
      values["identity"] ?? report?.active.flatMap { active in active.fleet.map { "\($0)/\(active.node)" } }
    (trust, kept) = (NodeTrust(values), KeptSecrets(values))
    history = NodeHistory(lists["history"] ?? [], status: status, isBusy: isBusy)
    restoredHistory = RestoredHistory(lists["restored"] ?? [])
    // A voter that serves none of its groups has to bootstrap or join, whatever else it runs.
    let active = lists["unmanaged"] ?? []
    unmanagedUnits =
      question.votingUnits.isEmpty || question.votingUnits.contains(where: active.contains) ? active : []
    failingUnits = units.failing
    networkFiles = lists["network"] ?? []
    backupSettings = lists["backup"] ?? []
    oneWayHolds = (lists["hold"] ?? []).compactMap(OneWayHold.init(line:))
    addresses = lists["address"] ?? []
    arrays = RunningArray.all(in: lines)
    (ufw, ufw6) = (lists["iptables"] ?? [], lists["ip6tables"] ?? [])
    ufwFault = lists["ufw.fault"]?.first
    (mountPoints, fstabPlaces) = (lists["mounted"] ?? [], lists["fstab"] ?? [])
    isRemoved = values["removed"] != nil
    departure = values["leaving"].flatMap(DeparturePlan.Kind.init)
    owesUpdateTasks = values["owed"] != nil
    let running = KernelRelease(values["kernel"]?[...] ?? "")
    let installed = (values["kernels"] ?? "").split(separator: " ").map(KernelRelease.init)
    needsReboot = values["reboot"] != nil || installed.contains { $0.updates(running) }
    secrets = files("secret", question.secrets).mapValues { String($0.prefix(64)) }
    hostKeyDigest = values["nixos.host-key"].map { String($0.prefix(64)) }
    efiPartitions = BootLoaderTargets(efiPartitionsIn: lines)
    certificates = files("certificate", question.certificates).compactMapValues {
      Base64.decode(Array($0.utf8))
    }
  }

  /// The arguments that spare the installer's `plan` and `stage` reading the files that were just found intact.
  public var attestationArguments: [String] { attestationTime.map { ["--attested-at", "\($0)"] } ?? [] }

  /// Whether it serves without a release: it was set up by hand, or by another tool.
  public var isUnmanaged: Bool { !unmanagedUnits.isEmpty }

  /// Whether it has a release, or serves without one.
  public var isSetUp: Bool { status?.release != nil || isUnmanaged }

  /// `ID` in its os-release(5).
  public var systemID: String { String(system.prefix { $0 != " " }) }
}
