internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// What the parts of a service say against each other, seen before any node is known.
struct ServiceCheck {
  private let tree: YAMLNode
  private let name: String
  private var report = Report()

  static func report(on tree: YAMLNode) -> Report {
    var check = ServiceCheck(tree)
    check.checkCommand()
    check.checkPrograms()
    check.checkStart()
    check.checkVariables()
    check.checkDirectories()
    check.checkReaders()
    check.checkPosture()
    check.checkSteps()
    check.checkTasks()
    for probe in ["live", "ready", "leader"] {
      if let node = tree["health"]?[probe] { check.checkProbe(node, probe) }
    }
    check.report.merge(ExpansionCheck.report(on: tree))
    return check.report
  }

  private init(_ tree: YAMLNode) {
    self.tree = tree
    name = tree["service"]?.scalarText ?? "the service"
  }

  /// Then commands are the image's, with its PATH and its user.
  private var isContainer: Bool { tree["container"] != nil }

  // MARK: Programs

  private mutating func checkCommand() {
    guard let first = tree["command"]?.elements.first, first["program"] == nil, !isContainer else { return }
    if let text = first.scalarText, text.hasPrefix("/") { return }
    add(
      ProfileRules.commandStart, "the command of \(name) must start with a program", at: first.span,
      help: "start it with {program: NAME} or an absolute path")
  }

  private mutating func checkPrograms() {
    for (program, node) in tree.named("program") {
      if node["source"] != nil, let other = node["payload"] ?? node["sha256"] {
        add(
          ProfileRules.exclusiveKeys,
          "program \(program.value) has a source, so it takes no payload or sha256",
          at: other.span, help: "remove them, or remove source")
      }
      if node["source"] == nil, let excluded = node["exclude"] {
        add(
          ProfileRules.contradiction, "exclude only works with source", at: excluded.span,
          help: "set `source`, or remove exclude")
      }
    }
    for (_, node) in tree.named("program") + tree.named("files") where node["source"] == nil {
      guard let build = node["build"] else { continue }
      add(
        ProfileRules.contradiction, "build only works with source", at: build.span,
        help: "set `source` to the directory in which the command runs")
    }
    for (_, node) in tree.named("files") where node["source"] == nil {
      guard let excluded = node["exclude"] else { continue }
      add(
        ProfileRules.contradiction, "exclude only works with source", at: excluded.span,
        help: "set `source`, or remove exclude")
    }
    for (program, node) in tree.named("program")
    where !["nix", "source", "payload", "path"].contains(where: { node[$0] != nil }) {
      if node["sha256"] != nil { continue }
      add(
        ProfileRules.exclusiveKeys, "program \(program.value) needs one of: nix, source, payload, path",
        at: node.span,
        help:
          "set nix (flake attribute), source (files in git), payload (file in this directory) or path (on the host)"
      )
    }
  }

  // MARK: Starting

  private mutating func checkStart() {
    guard let start = tree["start"] else { return }
    if let notifies = start["notifies"], start["type"]?.scalarText != StartPolicy.Kind.notify.rawValue {
      add(
        ProfileRules.contradiction, "notifies only works with type: notify", at: notifies.span,
        related: label("the type", start["type"]),
        help: "set `type: notify`, or remove notifies")
    }
    if let file = start["pid-file"], start["type"]?.scalarText != "forking" {
      add(
        ProfileRules.contradiction, "pid-file only works with type: forking", at: file.span,
        related: label("the type", start["type"]),
        help: "set `type: forking`, or remove pid-file")
    }
    if let estimate = start.sourced("estimate", TimeSpan.init),
      let limit = start.sourced("timeout", TimeSpan.init) ?? Self.defaultTimeout,
      estimate.value > limit.value
    {
      add(
        ProfileRules.contradiction, "\(name) takes \(estimate.value), but its timeout is \(limit.value)",
        at: estimate.span,
        related: label("the timeout", start["timeout"]),
        help: "set the timeout to at least \(estimate.value)")
    }
  }

  private static let defaultTimeout: Sourced<TimeSpan>? = Sourced(.seconds(90), .standard("start.timeout"))

  private mutating func checkVariables() {
    let own = tree["environment"]?.entries ?? []
    for entry in tree["environment-file"]?["entries"]?.entries ?? [] {
      guard let other = own.first(where: { $0.key == entry.key }) else { continue }
      add(
        ProfileRules.variableTwice, "\(entry.key) is already set in environment", at: entry.keySpan,
        related: [Label("set here", at: other.keySpan)],
        help: "remove one of the two: the value in the file would win")
    }
  }

  // MARK: Files

  private mutating func checkDirectories() {
    var paths: [String: Span] = [:]
    for (directory, node) in tree.named("state") {
      let path = node["path"]?.scalarText ?? name
      let place = node["path"]?.span ?? directory.span ?? node.span
      if let first = paths[path] {
        add(
          ProfileRules.directoryTwice,
          "another state directory already has the path /var/lib/\(path)",
          at: place,
          related: [Label("the other one is here", at: first)],
          help: "give one of them a `path` of its own, relative to /var/lib, such as `path: \(name)-more`")
      }
      paths[path] = paths[path] ?? place
      if let owner = ReservedPath.owner(ofDirectory: path) { reserved("/var/lib/" + path, owner, at: place) }
    }
    if let node = tree["runtime-directory"], let name = node.scalarText,
      let owner = ReservedPath.owner(ofDirectory: name)
    {
      reserved("/run/" + name, owner, at: node.span)
    }
    checkFilePaths()
    let files = [tree["environment-file"]?["path"]].compactMap { $0 }
    let secrets = tree.named("credentials").flatMap { _, node in
      [node["path"]].compactMap { $0 } + (node["paths"]?.entries ?? []).map(\.value)
    }
    let owners =
      files.map { $0.scalarText.map(PathText.normalizedDirectory).flatMap(ReservedPath.owner(of:)) }
      + secrets.map { $0.scalarText.flatMap(ReservedPath.owner(ofSecretPath:)) }
    for (node, owner) in zip(files + secrets, owners) {
      guard let path = node.scalarText, let owner else { continue }
      add(
        ProfileRules.reservedPath, "\(path) is \(owner)", at: node.span,
        help: ReservedPath.generalAdvice(for: path, of: name))
    }
  }

  /// Reports the reserved paths in `files`. A service may bring the file of its own `existing-unit`.
  private mutating func checkFilePaths() {
    let unitPath = tree["existing-unit"]?.scalarText.flatMap(ExistingUnit.name).map(
      ReservedPath.path(ofUnit:))
    for (_, file) in tree.named("files") {
      guard let node = file["path"], let path = node.scalarText else { continue }
      if path != unitPath {
        guard let owner = ReservedPath.owner(of: PathText.normalizedDirectory(path)) else { continue }
        add(
          ProfileRules.reservedPath, "\(path) is \(owner)", at: node.span,
          help: ReservedPath.advice(forFile: path, of: name))
      } else if file["keep"] != nil || file.hasSecretValue {
        add(
          ProfileRules.reservedPath, "\(path) is a unit, which cannot have `keep` or a secret's value",
          at: node.span,
          help: "remove that; give a secret a `path` under `credentials`, and name that path in the unit")
      }
    }
  }

  private mutating func reserved(_ path: String, _ owner: String, at span: Span?) {
    add(
      ProfileRules.reservedPath, "\(path) is \(owner)", at: span,
      help: "name the directory after the service: \(name)")
  }

  /// Who may read what: a file that the service itself opens must be its own or everybody's.
  private mutating func checkReaders() {
    let account = tree["user"]?.scalarText
    // Who reads the files of the others is the package's business.
    guard account != "root", tree["command"] != nil, !isContainer else { return }
    for (_, node) in tree.named("credentials") where account == nil {
      guard let path = node["path"] ?? node["paths"] else { continue }
      add(
        ProfileRules.unreadableFile,
        "\(name) runs as a dynamic user, which cannot read a secret at a fixed path",
        at: path.span,
        help: "remove the path to deliver it as a systemd credential, or set a user for the service")
    }
    for (file, node) in tree.named("files") {
      guard let mode = node.sourced("mode", FileMode.init), mode.value.bits & 0o004 == 0 else { continue }
      let owner =
        node["owner"]?.scalarText ?? (node["keep"] != nil || node.hasSecretValue ? account : nil) ?? "root"
      if owner == account, mode.value.bits & 0o400 != 0 { continue }
      add(
        ProfileRules.unreadableFile,
        "\(name) cannot read file \(file.value): it belongs to \(owner) and has mode \(mode.value)",
        at: mode.span ?? node.span,
        help: account.map { "set `owner: \($0)`, or make the file world-readable" }
          ?? "make the file world-readable, or set the service's `user` to its owner")
    }
  }

  // MARK: Tasks

  private mutating func checkTasks() {
    for (task, node) in tree.named("tasks") {
      let trigger: ServiceTask.Trigger? = node["when"]?.scalarText.flatMap(ServiceTask.Trigger.init)
      if node.sourced("one-way", Grammar.truth)?.value == true, trigger != .beforeRollout {
        add(
          ProfileRules.contradiction, "one-way only works with when: before-rollout",
          at: node["one-way"]?.span,
          help: "set `when: before-rollout`, or remove one-way")
      }
      if let steps = node["also-before"], trigger != .beforeUpdate {
        add(
          ProfileRules.contradiction, "also-before only works with when: before-update", at: steps.span,
          help: "set `when: before-update`, or remove also-before")
      }
      if let schedule = node["schedule"], trigger == .restore {
        add(
          ProfileRules.contradiction, "a restore on a schedule would overwrite the data in use",
          at: schedule.span, help: "remove schedule, and make the backup a task of its own")
      }
      checkRunner(of: task, node)
      if trigger == .stepDown, tree["health"]?["leader"] == nil {
        add(
          ProfileRules.contradiction,
          "task \(task.value) runs on the leader, but \(name) has no check for it",
          at: node["when"]?.span, help: "add health.leader")
      }
    }
  }

  /// With a static user, every choice works.
  private mutating func checkRunner(of task: Sourced<Name>, _ node: YAMLNode) {
    guard tree["user"] == nil, !isContainer else { return }
    let isFilesOnly: Bool = ServiceShape.isFilesOnly(tree)
    guard let runner = node["run-as"] else {
      guard !isFilesOnly, !tree.named("state").isEmpty else { return }
      return add(
        IntentRules.taskAsRoot,
        "task \(task.value) runs as root, so \(name) cannot write to what it creates in `state`",
        at: task.span, help: "add `run-as: service` to the task, or `run-as: root` if it needs root")
    }
    guard runner.scalarText == ServiceTask.Runner.service.rawValue else { return }
    if isFilesOnly {
      return add(
        ProfileRules.contradiction,
        "task \(task.value) runs as its service, but \(name) has no unit and no user",
        at: runner.span, help: "set `user` for the service, or remove run-as")
    }
    // Only the node knows the account then, and the unit of a timer is written here.
    let isUnnamed: Bool = tree["existing-unit"] != nil || (AccountName(name) ?? .root) == .root
    guard isUnnamed, node["schedule"] != nil else { return }
    add(
      ProfileRules.contradiction,
      "the scheduled task \(task.value) needs the name of the account that \(name) runs as",
      at: runner.span, help: "set `user` for the service")
  }

  // MARK: Cluster

  /// A fact of the posture is compared between nodes: it must not be made of what differs anyway.
  private mutating func checkPosture() {
    for (fact, node) in tree.named("posture") {
      guard case .mapping(let entries) = node.content, let leading = Reference.leadingEntry(entries) else {
        continue
      }
      if leading.key == "parameter" || leading.key == "port"
        || (leading.key == "node" && leading.value.scalarText == "fleet")
      {
        continue
      }
      add(
        ProfileRules.postureOfOneNode, "posture \(fact.value) would differ between nodes", at: node.span,
        help: "use a string, a parameter, a port or {node: fleet}")
    }
  }

  private mutating func checkSteps() {
    if let join = tree["join"] {
      let port = join["to"]?.scalarText.map { String($0.dropFirst(7)) } ?? "api"
      checkPort(port, at: join["to"]?.span ?? join.span, "queried over HTTP")
      checkStatuses(join, "ok", "member")
      checkMoment(join)
    }
    if let setup = tree["setup"] {
      checkPort(
        setup["port"]?.scalarText ?? "api", at: setup["port"]?.span ?? setup.span, "queried over HTTP")
      checkStatuses(setup, "ok", "done")
    }
    for step in ["join", "setup"] {
      let pauses = tree[step]?["retry"]?.list("backoff", TimeSpan.init) ?? []
      guard pauses.count == 2, pauses[0].value > pauses[1].value, let span = pauses[0].span else { continue }
      add(
        ProfileRules.contradiction, "the first pause is longer than the maximum", at: span,
        help: "write the first pause, then the maximum: [1s, 16s]")
    }
  }

  /// A node that is no member yet is ready only where that takes no quorum.
  private mutating func checkMoment(_ join: YAMLNode) {
    guard let moment = join["when"], moment.scalarText == JoinStep.Moment.afterReady.rawValue else { return }
    guard let ready = tree["health"]?["ready"] else {
      add(
        ProfileRules.contradiction, "the node joins when it is ready, but the service has no readiness check",
        at: moment.span, help: "add health.ready, or use after-live")
      return
    }
    guard let quorum = ready["quorum"] else { return }
    add(
      ProfileRules.contradiction,
      "the node joins when it is ready, but only becomes ready after it has joined",
      at: moment.span, related: [Label("readiness waits for a quorum", at: quorum.span)],
      help: "use after-live, or before-start if the leader must know a member before it starts")
  }

  private mutating func checkStatuses(_ step: YAMLNode, _ done: String, _ already: String) {
    let known = Set((step[done]?.elements ?? []).compactMap(\.scalarText))
    for status in step[already]?.elements ?? [] where status.scalarText.map(known.contains) ?? false {
      add(
        ProfileRules.contradiction, "status \(status.scalarText ?? "") means both \(done) and \(already)",
        at: status.span,
        related: label(done, step[done]), help: "remove it from one of the two lists")
    }
  }

  private mutating func checkProbe(_ node: YAMLNode, _ probe: String) {
    if probe == "leader", let quorum = node["quorum"] {
      add(
        ProfileRules.contradiction, "the leader check takes no quorum", at: quorum.span,
        help: "move quorum to ready")
    }
    if probe == "live", let quorum = node["quorum"] {
      add(
        ProfileRules.contradiction, "the liveness check waits for a quorum", at: quorum.span,
        help: "move quorum to ready: the first node must be live before a quorum exists")
    }
    for key in ["tcp", "http", "https"] {
      if let port = node[key], let word = port.scalarText {
        checkPort(word, at: port.span, "queried over \(key.uppercased())")
      }
    }
    if let json = node["json"], let body = node["body"] {
      add(
        ProfileRules.exclusiveKeys, "body and json cannot be combined", at: body.span,
        related: [Label("json is set here", at: json.span)],
        help: "use body for the whole response, or json for some of its fields")
    }
    if let answer = node.sourced("answer", IPAddress.init), answer.value.width != 32 {
      add(
        ProfileRules.invalidValue, "a DNS probe must expect an IPv4 address", at: answer.span ?? node.span,
        help: "set the IPv4 address that the name resolves to")
    }
    if let first = node["command"]?.elements.first, let word = first.scalarText, !word.hasPrefix("/"),
      !isContainer
    {
      add(
        ProfileRules.commandStart, "the probe's command must start with an absolute path",
        at: first.span,
        help: "write the full path of \(word): no shell runs this command")
    }
  }

  private mutating func checkPort(_ word: String, at span: Span, _ how: String) {
    guard let port = tree["ports"]?[word], port["udp"] != nil, port["tcp"] == nil else { return }
    add(
      ProfileRules.wrongTransport, "\(word) is a UDP port, but it is \(how)", at: span,
      related: [Label("the port", at: port.span)], help: "use a TCP port")
  }

  // MARK: Findings

  private mutating func add(
    _ rule: Rule, _ message: String, at span: Span?, related: [Label] = [], help: String
  ) {
    report.add(Diagnostic(rule, message, at: span, related: related, help: help))
  }

  private func label(_ message: String, _ node: YAMLNode?) -> [Label] {
    node.map { [Label(message, at: $0.span)] } ?? []
  }
}
