internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import NetbootEmission
internal import NetbootPublishing

/// `imagegen publish` writes the boot files of nodes into a PXE directory.
struct PublishCommand: Command {
  static let spec: CommandSpec = .init(
    "publish", summary: "write a PXE server's files: iPXE scripts, kernel and initrd",
    discussion: """
      Builds the boot image (kernel, busybox, drivers, ssh, and a small archive for each node), writes the \
      iPXE scripts and the dnsmasq and nginx configuration, and switches the server to the new generation \
      with one rename. A node boots the image and reports whether its hardware matches its profile. It changes \
      no disk until `imagegen boot arm` allows that.
      """,
    usage: "[NODE... | --all] --to DIR",
    operands: [.nodes],
    options: PublishOptions.specs,
    examples: [
      .init("imagegen publish --all --to /srv/pxe --kernel debian", "publish all nodes with Debian's kernel"),
      .init("imagegen publish --all --to ci@pxe1:/srv/pxe", "publish to another host, over ssh"),
      .init(
        "imagegen publish --all --require-proof --to /srv/pxe",
        "publish only if every node has passed its boot test"),
    ])

  static let scope: CommandScope = .outside
  static let commonOptions: CommonOptions = [.store, .jobs, .talk]

  private let options: PublishOptions

  init(_ arguments: ParsedArguments, in session: Session) throws {
    options = try PublishOptions(arguments, in: session, isArming: false)
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    try await Self.publish(options.loadRequest(), options: options, in: session)
  }

  /// Writes a new generation of a PXE directory, and prints the result and the next steps.
  nonisolated(nonsending) static func publish(
    _ request: PublishRequest, options: PublishOptions, in session: Session
  ) async throws -> ExitStatus {
    let location = options.location
    var request = request
    try request.discover(options.discoveryRanges)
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
    if request.isTrial {
      if !published.armed.isEmpty { Console.say(BootArmCommand.planText(for: published.armed)) }
      session.tell("would publish \(outcome.summary) in \(location.text)")
    } else if let generation = outcome.generation {
      session.tell("published \(outcome.summary) in \(location.text): generation \(generation)")
      if let expiry = published.armed.compactMap(\.expiry).first {
        session.tell("Armed until \(Timestamp(secondsSince1970: expiry).text).")
      }
      let affectedNodes = SiteRules.affectedNodes(in: shown)
      if !affectedNodes.isEmpty {
        session.tell("warning: published, but not expected to boot: \(affectedNodes.abridged())")
      }
      for (index, step) in suggestNextSteps(after: published, outcome: outcome, at: location).enumerated() {
        session.tell((index == 0 ? "next, " : "then ") + step)
      }
    }
    return report.hasErrors ? .findings : .done
  }

  /// Returns what the operator has to do, in order, until the published machines are installed.
  private static func suggestNextSteps(
    after published: Publication, outcome: RootOutcome, at location: RootLocation
  ) -> [String] {
    let root = shellWord(location.text)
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
      let locked = machines.filter { $0.installsItself && $0.needsPassphrase }.map(\.name)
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
