internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import DiskGuard
internal import Encodings
internal import FleetModel
internal import Host
internal import NetbootPublishing

/// `imagegen publish` and `imagegen boot`: boot artifacts into a boot server's root, and what its machines boot next.
enum PublishCommand {
  nonisolated(nonsending) static func run(_ session: Session) async throws(CommandFailure) -> ExitStatus {
    let options = try PublishOptions(session)
    session.note(options.notes)
    guard let action = options.action else { return try await publish(session, options) }
    guard RootCheck.isRoot(options.root) else {
      throw CommandFailure(
        status: .findings, message: "\(options.root) is not a boot server root",
        help: "run `imagegen publish --all --to \(options.root)` to create one")
    }
    let root = RootStates(options.root, secrets: session.secrets)
    switch action {
    case .list: return try list(await root.generations(), await root.machines(), session)
    case .retire:
      let generation = try await root.retire(options.nodes)
      session.tell("retired \(options.nodes.joined(separator: ", ")); published generation \(generation)")
    case .collect:
      let collected = try await root.collect()
      session.tell(
        """
        removed \(counted(collected.generations, "generation")) and \(counted(collected.files, "file")) \
        of the store
        """)
      for file in collected.foreign {
        session.tell(
          "note: its generation stays, because imagegen did not write \(file): move it away to free the space"
        )
      }
    case .rollback:
      let (generation, former) = try await root.rollBack()
      session.tell("published generation \(generation): same content as \(former), current install states")
    case .reports(let log):
      let tell = { (nodes: [String], generation: Int) in
        let done = nodes.isEmpty ? "" : "\(nodes.joined(separator: ", ")): now boots from disk; "
        session.tell("\(done)published generation \(generation)")
      }
      if session.arguments.flag("follow") {
        try await root.follow(reports: log, installed: tell) {
          Console.say("warning: \($0.message); trying again\n")
        }
      }
      guard let (nodes, generation) = try await root.take(reports: log) else {
        session.tell(
          "read \(log): no node has reported an installation; `imagegen boot list --to \(shellWord(options.root))` shows what the machines have said"
        )
        return .done
      }
      tell(nodes, generation)
    case .disarm, .installed:
      let (generation, count) = try await root.set(
        isInstalled: action == .installed, of: options.nodes.isEmpty ? nil : options.nodes)
      let state = action == .installed ? "boots from disk" : "may not be wiped"
      session.tell("\(counted(count, "node")) \(state); published generation \(generation)")
    }
    return .done
  }

  private nonisolated(nonsending) static func publish(
    _ session: Session, _ options: PublishOptions
  ) async throws(CommandFailure) -> ExitStatus {
    if options.isProxy == true {
      session.tell("note: with --dhcp proxy, firmware can boot over PXE but not over HTTP")
    }
    var request = try options.request(session)
    try request.discover(session.arguments.values("discover"))
    request.tell = { session.tell($0) }
    let asks = request.isArming && !options.isAnswered && HostQuestion.isPossible
    request.confirm = { machines in
      Console.say(table(machines))
      guard asks else { return true }
      return Console.agrees(
        "Wipe \(machines.count == 1 ? "this machine" : "these \(machines.count) machines")?")
    }
    let published = try await Publication(request)
    for note in published.notes { session.tell("  note: \(note)") }
    if !published.spared.isEmpty {
      session.tell(
        """
        not armed, because they are installed: \(published.spared.joined(separator: ", "))
          help: name them, or add --again
        """)
    }
    let count = published.machines.count
    try session.show(published.report, sources: published.registry, summary: [("nodes", count)])
    guard !published.report.hasErrors else { return .findings }
    guard !published.isRefused else {
      session.tell("nothing was published")
      return .findings
    }
    guard count > 0 else {
      throw CommandFailure(
        status: .findings, message: "no node has netboot among its outputs",
        help: "set `outputs+: [netboot]` in a node's profile")
    }
    let what = count == 1 ? published.machines[0] : "\(count) nodes"
    if options.isTrial {
      if !published.armed.isEmpty { Console.say(table(published.armed)) }
      session.tell("would publish \(what) in \(options.root)")
    } else if let generation = published.generation {
      session.tell("published \(what) in \(options.root): generation \(generation)")
      for (index, step) in nextSteps(after: published, in: shellWord(options.root)).enumerated() {
        session.tell((index == 0 ? "next, " : "then ") + step)
      }
    }
    return .done
  }

  private static func nextSteps(after published: Publication, in root: String) -> [String] {
    var steps: [String] = [published.enabling].compactMap(\.self).map {
      "unless a boot server runs for this root, start one: `\($0)`"
    }
    let operands = { (names: [String]) in names.count > 5 ? "NODE..." : names.joined(separator: " ") }
    guard !published.armed.isEmpty else {
      let waiting: [String] = published.machines.filter { !published.installed.contains($0) }
      guard !waiting.isEmpty else { return steps }
      return steps + [
        "boot the machines from the network, and see that they fit: `imagegen boot list --to \(root)`",
        "allow their installation: `imagegen boot arm \(operands(waiting)) --to \(root)`",
      ]
    }
    steps.append(
      "boot the machines from the network, and see how far they are: `imagegen boot list --to \(root)`")
    for (fleet, machines) in Dictionary(grouping: published.armed, by: \.fleet).sorted(by: { $0.key < $1.key }
    ) {
      let (nixos, debian) = (
        machines.filter(\.isNixOS).map(\.name), machines.filter(\.installsItself).map(\.name)
      )
      if machines.contains(where: \.lacksSecrets) {
        steps.append("create their secrets: `imagegen secrets \(fleet)`")
      }
      if !nixos.isEmpty {
        steps.append(
          "install NixOS, with its kexec installer: `imagegen install \(operands(nixos)) --kexec kexec.tar.gz`"
        )
      }
      let locked: [String] = machines.filter { $0.installsItself && $0.needsPassphrase }.map(\.name)
      if !locked.isEmpty {
        steps.append("send the disks' passphrases: `imagegen install \(operands(locked))`")
      }
      if !debian.isEmpty {
        steps.append("once they run Debian, deploy to them: `imagegen deploy \(operands(debian))`")
      }
    }
    return steps
  }

  /// What may be wiped.
  private static func table(_ machines: [ArmedMachine]) -> String {
    var text = "These disks may be wiped, once:\n"
    for machine in machines {
      for ordered in machine.disks {
        let (disk, bytes) = (ordered.disk, ordered.disk.size.value.bytes)
        let serial = disk.expectedSerial.map { "serial \($0)" } ?? "any serial number"
        // A disko file of the user's does not say how large its disks are.
        let size = bytes == 0 ? "any size" : bytes < 1 << 30 ? "\(bytes >> 20) MiB" : "\(bytes >> 30) GiB"
        let cells: [String] = [machine.name, "\(disk.device.value)", serial, size, ordered.remark]
        text += cells.filter { !$0.isEmpty }.map { "  " + $0 }.joined() + "\n"
      }
      if machine.disks.isEmpty { text += "  \(machine.name)  no disk in its profile: nothing is wiped\n" }
    }
    let installed: [String] = machines.filter(\.wasInstalled).map(\.name)
    if !installed.isEmpty {
      text +=
        "These are installed already, and will lose their system: \(installed.joined(separator: ", "))\n"
    }
    let unattended = machines.filter(\.installsItself).map(\.name)
    if !unattended.isEmpty {
      text += "Debian is installed without another question on: \(unattended.joined(separator: ", "))\n"
    }
    if let expiry = machines.first?.expiry {
      text +=
        "The order expires at \(Timestamp(secondsSince1970: expiry).text); a later boot wipes nothing unasked.\n"
    }
    return text
  }

  private static func list(
    _ generations: [RootStates.Generation], _ machines: [ListedMachine], _ session: Session
  ) throws(CommandFailure) -> ExitStatus {
    if session.format == .json {
      let list = generations.map {
        JSONValue.object(["name": .string($0.name), "serving": .bool($0.isServing)])
      }
      try session.show(
        Report(), sources: SourceRegistry(),
        members: [.init("machines", .array(machines.map(\.json))), .init("generations", .array(list))])
      return .done
    }
    var text = ""
    for generation in generations {
      let machines = generation.machines.map { "\($0.name) \($0.state)" }
      let names = machines.isEmpty ? "-" : machines.joined(separator: ", ")
      text += "\(generation.isServing ? "*" : " ") \(generation.name)  \(names)\n"
    }
    text += "\n" + TextTable.text([ListedMachine.columns] + machines.map(\.row))
    let remarks = machines.flatMap(\.remarks)
    if !remarks.isEmpty { text += "\n" + remarks.joined(separator: "\n") + "\n" }
    try Console.print(text)
    return .done
  }

  private static func counted(_ number: Int, _ word: String) -> String {
    "\(number) \(word)\(number == 1 ? "" : "s")"
  }
}
