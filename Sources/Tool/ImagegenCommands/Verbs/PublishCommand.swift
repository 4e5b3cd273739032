internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import NetbootEmission
internal import NetbootPublishing

/// `imagegen publish` and `imagegen boot`: boot artifacts into a boot server's root, and what its machines boot next.
enum PublishCommand {
  nonisolated(nonsending) static func run(_ session: Session) async throws -> ExitStatus {
    let options = try PublishOptions(session)
    session.note(options.notes)
    let location: RootLocation = try RootLocation(options.root)
    if let warning = location.warning { Console.warn(warning) }
    if let action = options.action {
      try await BootCommand.run(action, on: options.nodes, at: location, session)
      return .done
    }
    if options.dhcp == .proxy {
      session.tell("note: with --dhcp proxy, firmware can boot over PXE but not over HTTP")
    }
    if options.isArming {
      return try await BootArmCommand(session.arguments, publishing: options).run(at: location, in: session)
    }
    return try await publish(options.request(session), options: options, to: location, in: session)
  }

  /// Writes a new generation of a PXE directory, and prints the result and the next steps.
  nonisolated(nonsending) static func publish(
    _ request: PublishRequest, options: PublishOptions, to location: RootLocation, in session: Session
  ) async throws -> ExitStatus {
    var request = request
    try request.discover(session.arguments.values("discover"))
    request.tell = { session.tell($0) }
    request.warn = { Console.warn($0) }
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
    var sources = published.registry
    let shown = session.removingAcceptedFindings(from: report, sources: &sources)
    try session.write(shown, sources: sources, summary: [("nodes", published.count)])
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
    if let lines = outcome.siteLines, session.format == .text { try Console.print(lines) }
    if options.isTrial {
      if !published.armed.isEmpty { Console.say(BootArmCommand.planText(for: published.armed)) }
      session.tell("would publish \(outcome.summary) in \(options.root)")
    } else if let generation = outcome.generation {
      session.tell("published \(outcome.summary) in \(options.root): generation \(generation)")
      let affectedNodes = SiteRules.affectedNodes(in: shown)
      if !affectedNodes.isEmpty {
        session.tell("warning: published, but not expected to boot: \(affectedNodes.abridged())")
      }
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
}
