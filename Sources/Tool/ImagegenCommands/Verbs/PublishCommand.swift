internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import Host
internal import NetbootPublishing

/// `imagegen publish`: boot artifacts into a boot server's root.
enum PublishCommand {
  nonisolated(nonsending) static func run(_ session: Session) async throws(CommandFailure) -> ExitStatus {
    let options = try PublishOptions(session)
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
        session.tell("no node has reported an installation")
        return .done
      }
      tell(nodes, generation)
    case .disarm, .installed:
      let (generation, count) = try await root.set(
        isInstalled: action == .installed, of: options.isAll ? nil : options.nodes)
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
    var request = options.request(session)
    try request.discover(session.arguments.values("discover"))
    request.tell = { session.tell($0) }
    let asks = request.isArming && !options.isAnswered && HostQuestion.isPossible
    request.confirm = { machines in
      Console.say(table(machines))
      guard asks else { return true }
      Console.say("Wipe \(machines.count == 1 ? "this machine" : "these \(machines.count) machines")? [y/N] ")
      return ["y", "yes"].contains(HostQuestion.answer()?.lowercased())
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
    }
    return .done
  }

  /// What may be wiped.
  private static func table(_ machines: [ArmedMachine]) -> String {
    var text = "These disks may be wiped, once:\n"
    for machine in machines {
      for disk in machine.disks {
        let serial = disk.serial.map { "serial \($0)" } ?? "any serial number"
        // A disko file of the user's does not say how large its disks are.
        let size = disk.bytes == 0 ? "any size" : "\(disk.bytes >> 30) GiB"
        text += "  \(machine.name)  \(disk.device)  \(serial)  \(size)\n"
      }
      if machine.disks.isEmpty { text += "  \(machine.name)  no disk in its profile: nothing is wiped\n" }
    }
    let unattended = machines.filter(\.installsItself).map(\.name)
    if !unattended.isEmpty {
      text += "Debian is installed without another question on: \(unattended.joined(separator: ", "))\n"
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

/// The arguments of `publish`.
private struct PublishOptions {
  /// What is done instead of publishing nodes.
  enum Action: Equatable {
    case list, rollback, collect, disarm, installed, retire
    case reports(log: String)
  }

  let root: String
  let nodes: [String]
  let isAll: Bool
  let action: Action?
  let isProxy: Bool?
  /// Whether --yes answers what a terminal would be asked.
  let isAnswered: Bool
  let isTrial: Bool
  private let arguments: ParsedArguments

  init(_ session: Session) throws(CommandFailure) {
    let arguments = session.arguments
    self.arguments = arguments
    guard let path = arguments.value("to") else {
      throw .usage(
        "publish needs --to DIR, the root of the boot server", help: "run `imagegen publish --all --to DIR`")
    }
    (root, nodes, isAll) = (path, arguments.operands, arguments.flag("all"))
    let actions: [(word: String, action: Action)] = [
      ("list", .list), ("rollback", .rollback), ("collect", .collect), ("disarm", .disarm),
      ("installed", .installed), ("retire", .retire),
      ("reports", .reports(log: arguments.value("reports") ?? "")),
    ].filter { arguments.flag($0.0) }
    guard actions.count <= 1, actions.isEmpty || !arguments.flag("arm") else {
      throw .usage(
        "--\(actions[0].word) cannot be combined with another action",
        help:
          "use only one of --list, --rollback, --collect, --arm, --disarm, --installed, --retire and --reports"
      )
    }
    action = actions.first?.action
    isProxy = arguments.value("dhcp").map { $0 == "proxy" }
    (isAnswered, isTrial) = (arguments.flag("yes"), arguments.flag("dry-run"))
    if let word = actions.first?.word { try check(action: word) } else { try checkPublishing() }
  }

  /// Refuses what would have no effect: somebody who writes it expects one.
  private func check(action: String) throws(CommandFailure) {
    let takesNodes = ["disarm", "installed", "retire"].contains(action)
    let allowed: Set = [
      "to", action, ["disarm": "all", "installed": "all", "reports": "follow"][action] ?? action,
    ]
    for option in ToolTable.publish.options
    where arguments.flag(option.long) && !allowed.contains(option.long) {
      throw .usage("--\(option.long) has no effect with --\(action)", help: "remove --\(option.long)")
    }
    guard takesNodes || nodes.isEmpty else {
      throw .usage("--\(action) is about the whole root", help: "remove \(nodes.joined(separator: " "))")
    }
    guard !takesNodes || isAll != !nodes.isEmpty else {
      throw .usage(
        isAll
          ? "--all cannot be combined with node names"
          : "--\(action) needs a node name\(allowed.contains("all") ? " or --all" : "")",
        help: "run `imagegen publish --\(action) NODE --to \(root)`")
    }
  }

  /// What is asked for in the wrong way is said before anything is looked for.
  private func checkPublishing() throws(CommandFailure) {
    guard isAll != !nodes.isEmpty else {
      throw .usage(
        nodes.isEmpty ? "publish needs a node name or --all" : "--all cannot be combined with node names",
        help: "run `imagegen publish --all --to \(root)`")
    }
    for option in ["yes", "again"] where arguments.flag(option) && !arguments.flag("arm") {
      throw .usage("--\(option) has no effect without --arm", help: "remove --\(option)")
    }
    if arguments.flag("follow") {
      throw .usage("--follow has no effect without --reports", help: "remove --follow")
    }
    for option in ["sign-key", "sign-cert"] where arguments.flag(option) && !arguments.flag("uki") {
      throw .usage("--\(option) has no effect without --uki", help: "add --uki, or remove --\(option)")
    }
    if isProxy == true {
      guard arguments.value("server") != nil else {
        throw .usage(
          "--dhcp proxy needs --server",
          help: "add --server ADDRESS: nodes report to it, and the other DHCP server does not announce it")
      }
      for option in ["uki", "grub"] where arguments.flag(option) {
        throw .usage(
          "--\(option) cannot be used with --dhcp proxy",
          help: """
            remove --\(option), or use --dhcp own: with a proxy, UEFI HTTP boot gets no answer and the signed \
            GRUB cannot find its script
            """)
      }
    }
    if arguments.flag("uki"), arguments.value("server") == nil {
      throw .usage("--uki needs --server", help: "add --server ADDRESS: UEFI HTTP boot needs full URLs")
    }
  }

  func request(_ session: Session) -> PublishRequest {
    var request = PublishRequest(session, root: root)
    request.isProxy = isProxy
    request.isUnified = arguments.flag("uki")
    request.signingKey = arguments.value("sign-key")
    request.signingCertificate = arguments.value("sign-cert")
    request.isArming = arguments.flag("arm")
    request.armsInstalled = arguments.flag("again")
    request.mirror = arguments.value("mirror")
    request.isTrial = isTrial
    request.requiresProof = arguments.flag("require-proof")
    return request
  }
}

extension PublishRequest {
  /// The arguments that `publish` and `prove` share.
  init(_ session: Session, root: String) {
    self.init()
    let arguments = session.arguments
    (nodes, profiles, secrets) = (arguments.operands, session.profiles, session.secrets)
    (jobs, self.root) = (session.jobs, root)
    (kernel, modules) = (arguments.value("kernel"), arguments.value("modules"))
    installer = arguments.value("installer")
    if let folder = arguments.value("ipxe") { ipxe = folder }
    usesGRUB = arguments.flag("grub")
    server = arguments.value("server")
  }
}
