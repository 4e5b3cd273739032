internal import BootImages
internal import BootRoots
public import Diagnostics
internal import Digests
internal import Encodings
internal import FleetModel
internal import Host
internal import NetbootCheck
internal import NetbootEmission
public import NetbootPublishing
internal import Pipeline
internal import Profiles
internal import SecretStore

/// What is to be tried, and from which root.
public struct TrialRequest: Sendable {
  /// Where machines boot from.
  public enum Source: Sendable {
    /// What a root serves now.
    case served
    /// What `publish` would put into it.
    case published
  }

  public var source = Source.served
  /// Which nodes, and how `publish` would make their images. Its root keeps the proofs.
  public var published = PublishRequest()
  /// `nil` for that of the node's profile.
  public var firmware: String?
  public var accelerator = "tcg"

  public init() {}
}

/// Boots to be tried: for each node its machine as QEMU has it, and the root it boots from.
public struct BootTrials: Sendable {
  /// A boot to be tried.
  public struct Trial: Sendable {
    /// What is proved.
    let subject: BootSubject
    /// Who boots.
    let machine: TrialMachine
    /// The root that keeps the proof.
    let keeper: String
    /// Where the root serves it already: below the root, the generation.
    let generation: String?
    /// Files of the store for a root made for the trial.
    let files: [String: DigestedBytes]
    let secrets: SecretStores

    public var node: String { "\(subject.machine.node)" }
    public var firmware: String { subject.firmware }
    /// What the proof is about, by digest.
    public var digest: String { subject.digest }
  }

  public private(set) var trials: [Trial] = []
  public private(set) var report = Report()
  public private(set) var registry = SourceRegistry()

  public nonisolated(nonsending) init(_ request: TrialRequest) async throws(CommandFailure) {
    let path = request.published.root
    var plan = BootPlan()
    var files: [String: DigestedBytes] = [:]
    var generation: String?
    switch request.source {
    case .served:
      guard RootReading.isRoot(path) else {
        throw .usage(
          "--from \(path) is not a PXE directory",
          help: "run `\(imagegen: .publish, "--all", "--to", path)` to create one")
      }
      do throws(HostError) {
        let root = try ServedRoot(path)
        plan = root.plan
        // Where another server gives the addresses there is none here: the machine boots from a root of its own.
        if plan.dhcp == .own { generation = "generations/\(BootTree.folder(of: root.generation))" }
      } catch {
        throw .environment(error)
      }
    case .published:
      let selected = try await PublishedNodes(
        request.published.nodes, profiles: request.published.profiles, jobs: request.published.jobs)
      (report, registry) = (selected.report, selected.registry)
      if report.hasErrors { return }
      let images = try await NodeImageSet(of: selected.nodes, request.published.images)
      report.merge(images.report)
      if report.hasErrors { return }
      do throws(BootRootError) {
        plan = try await PublishedRoot.with(path, secrets: request.published.secrets) {
          root async throws(BootRootError) in try root.served().plan
        }
      } catch {
        throw error.failure
      }
      var edition: Edition = images.edition
      edition.server = request.published.server
      edition.resetsLoaders = request.published.resetsLoaders
      // The test is about the new image, and never about a unified one that the root would keep.
      for index in plan.machines.indices { plan.machines[index].unified = [] }
      edition.acknowledgeOrders(of: plan)
      (plan, files) = (try RevisedPlan(edition, over: plan, root: path).plan, images.files)
    }
    let selection = try FleetSelection(
      profiles: request.published.profiles, operands: request.published.nodes
    ).having(.bootFiles)
    for part in selection.parts {
      for name in part.nodes {
        guard let node = FleetLoading.node(name, in: part.context).value?.node else {
          (report, registry) = (selection.report, selection.registry)
          return
        }
        let machine = MachineEmission.machine(for: node, of: part.context.fleet)
        guard let virtual = machine.value else {
          (report, registry) = (machine.report, selection.registry)
          return
        }
        trials.append(try Self.trial(of: node, as: virtual, plan, request, generation, files))
      }
    }
  }

  private static func trial(
    of node: Node, as virtual: VirtualMachine, _ plan: BootPlan, _ request: TrialRequest,
    _ generation: String?,
    _ files: [String: DigestedBytes]
  ) throws(CommandFailure) -> Trial {
    let (name, keeper) = (node.name.value, request.published.root)
    let architecture = node.target.architecture.value
    guard architecture == TrialMachine.architecture else {
      throw CommandFailure(
        status: .findings,
        message:
          "\(name) is \(architecture.rawValue), and prove boots only \(TrialMachine.architecture.rawValue)",
        help:
          "run `\(imagegen: .build, node.identity)`, and start a virtual machine with vm/launch in its results"
      )
    }
    guard let machine = plan.machines.first(where: { $0.node == name && $0.fleet == node.fleet }) else {
      throw CommandFailure(
        status: .findings, message: "node \(name) is not published in this PXE directory",
        help: "run `\(imagegen: .publish, name, "--to", keeper)`")
    }
    if case .installed = machine.state {
      throw CommandFailure(
        status: .findings, message: "\(name) is marked as installed, so it boots from disk",
        help: "run `\(imagegen: .bootDisarm, name, "--to", keeper)` to make it boot the image")
    }
    let own = NodeImageSet.firmware(of: node)
    let firmware = request.firmware ?? own
    guard (firmware == "bios") == (own == "bios") else {
      throw .usage("\(name) boots with \(own) according to its profile, not with \(firmware)")
    }
    if firmware == "uefi-http", plan.server == nil {
      throw .usage(
        "the boot server's address for UEFI HTTP boot is not set",
        help: "run `\(imagegen: .publish, "--all", "--server", "ADDRESS", "--to", keeper)`")
    }
    return Trial(
      subject: BootSubject(machine, of: plan, firmware: firmware),
      machine: TrialMachine(
        virtual: virtual, bootProtocol: Firmware(rawValue: firmware) == .uefiHTTP ? .http : .pxe,
        accelerator: request.accelerator),
      keeper: keeper,
      generation: generation, files: files, secrets: request.published.secrets)
  }
}

extension BootTrials.Trial {
  /// The root to boot from: the one that serves, or one made of what would be published.
  fileprivate nonisolated(nonsending) func root(in folder: String) async throws(CommandFailure) -> String {
    if generation != nil { return keeper }
    let path = folder + "/root"
    var needed: [(stored: String, content: DigestedBytes)] = []
    do throws(HostError) {
      for file in subject.plan.files {
        if let content = files[file.path] {
          needed.append((file.path, content))
        } else {
          needed.append(
            (file.path, DigestedBytes(try HostFile.read("\(keeper)/\(file.path)", limit: 1 << 30))))
        }
      }
    } catch {
      throw .environment(error)
    }
    do throws(BootRootError) {
      try await PublishedRoot.with(path, secrets: secrets) { root async throws(BootRootError) in
        try root.root.store(needed.sorted { $0.stored < $1.stored })
        _ = try await root.publish(subject.plan, over: PublishedRoot.Served(), why: "prove")
      }
    } catch {
      throw error.failure
    }
    return path
  }

  /// What the simulation says of the boot.
  fileprivate func foretold(from root: String) throws(CommandFailure) -> [(path: String, bytes: Int?)] {
    var registry = SourceRegistry()
    let server = BootServer(try RootReading.read(root, &registry))
    let machine = subject.machine
    // QEMU's card is iPXE by itself with BIOS.
    let firmware = subject.firmware == "bios" ? Firmware.ipxe : Firmware(rawValue: subject.firmware) ?? .uefi
    guard let mac = server.mac(of: "\(machine.fleet)-\(machine.node)") else {
      throw CommandFailure(
        status: .findings, message: "DHCP has no address for \(machine.node)", help: nil)
    }
    let walk = BootWalk(server, firmware: firmware, mac: mac)
    if case .stuck(let reason) = walk.end {
      throw CommandFailure(
        status: .findings, message: "\(machine.node) would fail to boot: \(reason)",
        help: "run `imagegen lint \(root)`")
    }
    return walk.fetches.map { ($0.path, $0.bytes) }
  }

  /// Keeps the proof in the root, and with the generation that serves what was proved.
  fileprivate func keep(_ proof: [UInt8]) throws(CommandFailure) -> String {
    do throws(HostError) {
      let path = "\(keeper)/\(subject.path)"
      try HostFile.makeDirectories("\(keeper)/\(BootSubject.folder)", mode: 0o755)
      try HostFile.write(proof, to: path, mode: 0o644)
      if let generation {
        try HostFile.makeDirectories("\(keeper)/\(generation)/proof", mode: 0o755)
        try HostFile.write(proof, to: "\(keeper)/\(generation)/\(subject.published)", mode: 0o644)
      }
      return path
    } catch {
      throw .environment(error)
    }
  }

  /// Boots a machine and keeps the proof; returns where.
  ///
  /// - Parameters:
  ///   - seconds: How long the boot may take.
  ///   - tell: Is told what the machine fetches, a line each.
  public nonisolated(nonsending) func prove(
    seconds: Int, tell: (String) -> Void
  ) async throws(CommandFailure) -> String {
    let folder: String
    do throws(HostError) {
      folder = try HostFile.makeTemporaryDirectory(prefix: "imagegen-prove")
    } catch {
      throw .environment(error)
    }
    defer { try? HostFile.removeTree(folder) }
    let root = try await self.root(in: folder)
    let foretold = try self.foretold(from: root)
    let proof: JSONValue
    do throws(LabError) {
      var boot = BootTrial(subject, fetches: foretold)
      try run(root: root, folder: folder, &boot, seconds: seconds, tell: tell)
      guard boot.faults.isEmpty else {
        throw LabError.refuted(
          "\(subject.machine.node) does not boot with \(subject.firmware)", boot.faults)
      }
      proof = boot.proof(
        machinery: try machine.machinery(), tool: ToolVersion.name)
    } catch {
      throw error.failure
    }
    return try keep(proof.pretty)
  }

  private func run(
    root: String, folder: String, _ boot: inout BootTrial, seconds: Int, tell: (String) -> Void
  ) throws(LabError) {
    try LabNetwork.leave()
    // A group of this network alone: no other machine of this host is on it.
    let segment = LabSegment(
      group: "230.0.0.1", port: UInt16(clamping: machine.virtual.port), local: "127.0.0.1")
    var service = try BootService(
      root: try LabError.host { () throws(HostError) in try ServedRoot(root) }, logs: folder + "/served",
      interface: nil, address: nil, segment: segment,
      isInside: true)
    try service.wait(milliseconds: 120_000)
    try machine.start(in: folder, &service.children, segment: segment)
    let deadline = HostClock.milliseconds + seconds * 1000
    while !boot.isOver, HostClock.milliseconds < deadline {
      switch try service.next(milliseconds: 500) {
      case .event(let event):
        tell(String(event.text.dropLast()))
        boot.take(event)
      case .machine(_, let line?): boot.take(console: line)
      case .machine(let name, nil):
        throw .ended(program: "QEMU's \(name)", status: 0, words: boot.lastWords)
      case .ended:
        try service.stop()
        throw .ended(program: "prove", status: 0, words: ["interrupted"])
      case .generation, .quiet: break
      }
    }
    try service.stop()
  }
}
