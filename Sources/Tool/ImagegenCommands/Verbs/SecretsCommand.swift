internal import SecretGeneration
internal import CommandLineKit
internal import Deployment
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import Pipeline
internal import Profiles
internal import SecretStore

/// `imagegen secrets`: the only verb that makes secrets.
enum SecretsCommand {
  /// How long to wait for another run, in seconds.
  private static let patience = 60

  static func run(_ session: Session) throws(CommandFailure) -> ExitStatus {
    let word = session.arguments.operands.first ?? ""
    let selection = try FleetSelection(profiles: session.profiles, fleet: word)
    guard let part = selection.parts.first, !selection.report.hasErrors else {
      try session.show(selection.report, sources: selection.registry)
      return .findings
    }
    var report = selection.report
    var nodes: [NodeSecrets] = []
    var hosts: [HostKeyPins.Host] = []
    for name in part.nodes {
      let resolved = FleetLoading.node(name, in: part.context)
      report.merge(resolved.report)
      if let node = resolved.value?.node {
        nodes.append(NodeSecrets(node))
        if node.deliveries.contains(where: { $0.reference == .hostKey }) {
          hosts.append(HostKeyPins.Host(node))
        }
      }
    }
    guard !report.hasErrors else {
      try session.show(report, sources: selection.registry)
      return .findings
    }
    var request = MintingRequest(fleet: part.context.fleet, nodes: nodes, hasReleaseKey: true)
    let options = try CertificateOptions(session.arguments, fleet: part.context.fleet)
    (request.renewal, request.clients) = (options.renewal, options.clients)
    if let word = session.arguments.value("release-key") {
      guard let name = Name(word) else {
        throw .usage("--release-key needs a name of lower-case letters, digits and hyphens, not \(word)")
      }
      request = MintingRequest(
        fleet: request.fleet, authorities: [], secrets: [], nodes: [], hasReleaseKey: false)
      request.furtherReleaseKey = name
      hosts = []
    }
    let folder = session.secrets.folder(of: part.context.fleet.name.value)
    let passphrases = try passphrases(session)
    let now = HostClock.secondsSince1970
    let epoch = part.context.fleet.release.epoch.value
    if let (authority, step) = options.rotation {
      try checkClock(now, released: epoch)
      let rotation = AuthorityRotation(authority, fleet: request.fleet, in: folder, now: now)
      do throws(HostError) { report.merge(try rotation.advance(to: step, patience: patience)) } catch {
        throw .environment(error)
      }
    }
    if !report.hasErrors {
      report.merge(try complete(request, in: folder, session, now: now, released: epoch, passphrases))
    }
    if !session.arguments.flag("check"), !report.hasErrors { try pin(hosts, in: folder, session) }
    if let (authority, step) = options.rotation, !report.hasErrors {
      let next = session.nextCommands(part, words: [])
      let then = step.next.map {
        ", then `\(next.command("secrets", "--rotate", authority.name.value.description, "--step", $0.rawValue))`"
      }
      session.tell(
        "run `\(next.command("deploy", "--secrets-only", "--yes"))`\(then ?? " to finish the rotation")")
    }
    try session.show(report, sources: selection.registry)
    let isLacking = report.diagnostics.contains { $0.code == CertificateRules.missingMaterial.code }
    return report.hasErrors || isLacking ? .findings : .done
  }

  /// Creates what is missing and renews what is due; with `--check`, only says what that is.
  private static func complete(
    _ request: MintingRequest, in folder: SecretFolder, _ session: Session, now: Int, released epoch: Int,
    _ passphrases: Passphrases
  ) throws(CommandFailure) -> Report {
    var report = Report()
    let planned: Checked<MintingPlan>
    do throws(HostError) {
      planned = try SecretMint.plan(request, in: folder, now: now, passphrases: passphrases)
    } catch {
      throw .environment(error)
    }
    let lacks = planned.value?.mintable ?? []
    if session.arguments.flag("check") {
      report.merge(planned.report)
      if let plan = planned.value { report.merge(plan.lacks) }
    } else if let plan = planned.value, !lacks.isEmpty {
      if lacks.contains(where: \.isDated) { try checkClock(now, released: epoch) }
      report.merge(try mint(plan, folder, session, now: now, passphrases))
    } else {
      report.merge(planned.report)
    }
    if lacks.isEmpty, !report.hasErrors { session.tell("no secrets missing in \(folder.path)") }
    return report
  }

  private static func mint(
    _ plan: MintingPlan, _ folder: SecretFolder, _ session: Session, now: Int, _ passphrases: Passphrases
  ) throws(CommandFailure) -> Report {
    let minted: Checked<[MintingPlan.Item]>
    do throws(HostError) {
      minted = try SecretMint.mint(
        plan, into: folder, now: now, patience: patience, passphrases: passphrases)
    } catch {
      throw .environment(error)
    }
    let made = minted.value ?? []
    for item in made {
      let files = item.files.filter { item.state != .due || !$0.isPrivate }.map {
        "\(folder.path)/\($0.path)"
      }
      session.tell((item.state == .due ? "renewed " : "created ") + files.joined(separator: ", "))
    }
    let renewed = made.count { $0.state == .due }
    session.tell(
      "\(made.count - renewed) created, \(renewed > 0 ? "\(renewed) renewed, " : "")\(plan.items.count - made.count) kept"
    )
    return minted.report
  }

  private static func pin(
    _ hosts: [HostKeyPins.Host], in folder: SecretFolder, _ session: Session
  ) throws(CommandFailure) {
    guard !hosts.isEmpty else { return }
    let count: Int
    do throws(SecretError) {
      count = try folder.locked(patience: patience) { () throws(SecretError) in
        do throws(HostError) { return try HostKeyPins.write(for: hosts, in: folder) } catch {
          throw .host(error)
        }
      }
    } catch {
      if case .host(let error) = error { throw .environment(error) }
      throw CommandFailure(status: .environment, message: error.message, help: "run the command again")
    }
    if count > 0 {
      session.tell("pinned \(count) host key\(count == 1 ? "" : "s") in \(folder.path)/known_hosts")
    }
  }

  /// Refuses to date certificates by a clock that is clearly wrong: they would have ended before they begin, or begin after
  /// every node has given up.
  private static func checkClock(_ now: Int, released epoch: Int) throws(CommandFailure) {
    let year = { (seconds: Int) in CalendarDate(daysSince1970: seconds / 86_400).year }
    // imagegen is younger than 2025, and no release is 20 years old.
    guard !(2025...max(2025, year(epoch)) + 20).contains(year(now)) else { return }
    throw CommandFailure(
      status: .environment, message: "the clock of this machine is wrong: it is in the year \(year(now))",
      help: "set the clock, then run the command again: certificates are valid from now on")
  }

  /// Passphrases of CA keys: from files, or from whoever sits at the terminal.
  private static func passphrases(_ session: Session) throws(CommandFailure) -> Passphrases {
    var given: [[UInt8]] = []
    for path in session.arguments.values("passphrase-file") {
      do throws(HostError) {
        let bytes =
          try path == "-" ? HostStream.readStandardInput(limit: 4096) : HostFile.read(path, limit: 4096)
        given.append(Passphrases.text(ofFile: bytes))
      } catch {
        throw .environment(error)
      }
    }
    return Passphrases(given) { file in
      guard HostQuestion.isPossible else { return nil }
      Console.say("Passphrase of \(file): ")
      defer { Console.say("\n") }
      return HostQuestion.hiddenAnswer()
    }
  }
}
