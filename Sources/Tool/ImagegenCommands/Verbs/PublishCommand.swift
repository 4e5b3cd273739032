internal import CommandLineKit
internal import Diagnostics
internal import DiskGuard
internal import Encodings
internal import FleetModel
internal import NetbootEmission
internal import NetbootPublishing

/// `imagegen publish` and `imagegen boot`: boot artifacts into a boot server's root, and what its machines boot next.
enum PublishCommand {
  nonisolated(nonsending) static func run(_ session: Session) async throws(CommandFailure) -> ExitStatus {
    let options = try PublishOptions(session)
    session.note(options.notes)
    let location: RootLocation = try RootLocation(options.root)
    if let warning = location.warning { Console.warn(warning) }
    guard let action = options.action else { return try await publish(session, options, to: location) }
    try await BootCommand.run(action, on: options.nodes, at: location, session)
    return .done
  }

  private nonisolated(nonsending) static func publish(
    _ session: Session, _ options: PublishOptions, to location: RootLocation
  ) async throws(CommandFailure) -> ExitStatus {
    if options.dhcp == .proxy {
      session.tell("note: with --dhcp proxy, firmware can boot over PXE but not over HTTP")
    }
    var request = try options.request(session)
    try request.discover(session.arguments.values("discover"))
    request.tell = { session.tell($0) }
    request.warn = { Console.warn($0) }
    request.confirm = { [isAnswered = options.isAnswered] machines in
      Console.say(table(machines))
      if !session.arguments.flag("expires"), machines.contains(where: { $0.expiry == nil }) {
        Console.warn(
          "the pending installation never expires; add --expires 1d, which is the default from `imagegen: 0.4.0`"
        )
      }
      return Console.agreesToWipe(
        "Wipe \(machines.count == 1 ? "this machine" : "these \(machines.count) machines")?",
        isAnswered: isAnswered, isStrict: machines.contains(where: \.isStrict))
    }
    let published = try await Publication(request, to: location)
    for note in published.notes + (published.outcome?.notes ?? []) { session.tell("  note: \(note)") }
    published.outcome?.warnings.forEach(Console.warn)
    if !published.spared.isEmpty {
      session.tell(
        """
        not armed, because they are installed: \(published.spared.joined(separator: ", "))
          help: name them, or add --again
        """)
    }
    var report = published.report
    report.merge(published.outdatedImages)
    try session.show(report, sources: published.registry, summary: [("nodes", published.count)])
    guard !published.report.hasErrors else {
      if !published.armed.isEmpty { session.tell("nothing was armed") }
      return .findings
    }
    guard !published.isRefused else {
      session.tell("nothing was published")
      return .findings
    }
    guard let outcome = published.outcome else {
      throw CommandFailure(
        status: .findings, message: "no node has netboot among its outputs",
        help: "set `outputs+: [netboot]` in a node's profile")
    }
    if options.isTrial {
      if !published.armed.isEmpty { Console.say(table(published.armed)) }
      session.tell("would publish \(outcome.summary) in \(options.root)")
    } else if let generation = outcome.generation {
      session.tell("published \(outcome.summary) in \(options.root): generation \(generation)")
      for (index, step) in nextSteps(after: published, outcome, at: location).enumerated() {
        session.tell((index == 0 ? "next, " : "then ") + step)
      }
    }
    return report.hasErrors ? .findings : .done
  }

  private static func nextSteps(
    after published: Publication, _ outcome: RootOutcome, at location: RootLocation
  ) -> [String] {
    let root: String = shellWord(location.text)
    var steps: [String] = [outcome.enabling].compactMap(\.self).map {
      "unless a boot server runs for this PXE directory, start one: `\(location.there($0))`"
    }
    for (folder, names) in published.awaited.sorted(by: { $0.key < $1.key }) {
      steps.append(
        "boot the machines of \(names.abridged()), which are not published without a MAC address and a disk, "
          + "and import their reports: `\(imagegen: .importDiscovered, shellWord(folder), "--from", root)`")
    }
    let operands = { (names: [String]) in names.count > 5 ? "NODE..." : names.joined(separator: " ") }
    guard !published.armed.isEmpty else {
      guard !outcome.waiting.isEmpty else { return steps }
      return steps + [
        "boot the machines from the network, and check that their hardware matches: `\(imagegen: .bootList, "--to", root)`",
        "allow their installation: `\(imagegen: .bootArm, operands(outcome.waiting), "--to", root)`",
      ]
    }
    steps.append(
      "boot the machines from the network, and check their progress: `\(imagegen: .bootList, "--to", root)`")
    for (fleet, machines) in Dictionary(grouping: published.armed, by: \.fleet).sorted(by: { $0.key < $1.key }
    ) {
      let (nixos, debian) = (
        machines.filter(\.isNixOS).map(\.name), machines.filter(\.installsItself).map(\.name)
      )
      if machines.contains(where: \.lacksSecrets) {
        steps.append("create their secrets: `\(imagegen: .secrets, fleet)`")
      }
      if !nixos.isEmpty {
        steps.append(
          "install NixOS, with its kexec installer: `\(imagegen: .install, operands(nixos), "--kexec", "kexec.tar.gz")`"
        )
      }
      let locked: [String] = machines.filter { $0.installsItself && $0.needsPassphrase }.map(\.name)
      if !locked.isEmpty {
        steps.append("send the disks' passphrases: `\(imagegen: .install, operands(locked))`")
      }
      if !debian.isEmpty {
        steps.append("once they run Debian, deploy to them: `\(imagegen: .deploy, operands(debian))`")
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
        let cells: [String] = [
          machine.name, disk.statedDevice?.description ?? "", serial, size,
          machine.wasInstalled ? "installed" : "", ordered.remark,
        ]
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
      text += "Debian is installed without further confirmation on: \(unattended.joined(separator: ", "))\n"
    }
    let lasting: [String] = machines.filter { $0.expiry == nil }.map(\.name)
    if let expiry = machines.compactMap(\.expiry).first {
      text +=
        "Armed until \(Timestamp(secondsSince1970: expiry).text). After that, no disk is wiped without confirmation.\n"
      if !lasting.isEmpty { text += "Armed without expiry: \(lasting.joined(separator: ", "))\n" }
    }
    return text
  }
}
