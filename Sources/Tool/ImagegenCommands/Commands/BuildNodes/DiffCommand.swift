internal import Building
internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Pipeline
internal import Profiles
internal import ProgramSources

/// `imagegen diff` shows what a build would change, and what that means for each node.
struct DiffCommand: Command {
  private enum Options {
    static let against: OptionSpec = .init(
      "against", .one("DIR"), help: "compare with this tree instead of out/")
    static let failOn: OptionSpec = .init(
      "fail-on", .choice(ChangeLimit.words),
      help: "exit with 1 if a change is of this class or a more disruptive one")
  }

  static let spec: CommandSpec = .init(
    "diff", summary: "show what build would change and the effect on each node",
    discussion: """
      Compares what build would write with out/, or with another tree. Each changed file has a class, from \
      least to most disruptive: content, reload, restart, port, reboot, wipe. Exits with 1 if a change is of the \
      --fail-on class or a more disruptive one.
      """,
    operands: [.nodes],
    options: [Options.against, .signatures, Options.failOn],
    examples: [
      .init("imagegen diff node01", "show what building node01 would change"),
      .init("imagegen diff --fail-on wipe node01", "fail if a disk would be wiped"),
    ])

  static let scope: CommandScope = .fleet
  static let commonOptions: CommonOptions = [.project, .identity, .findings]

  private let nodeNames: [String]
  private let build: BuildOptions
  /// The results to compare with, if they are not those in the output directory.
  private let formerDirectory: String?
  private let limit: ChangeLimit?

  init(_ arguments: ParsedArguments, in session: Session) {
    nodeNames = arguments.operands
    build = BuildOptions(arguments)
    formerDirectory = arguments.value(of: Options.against)
    limit = arguments.value(of: Options.failOn).flatMap(ChangeLimit.init)
  }

  func run(in session: Session) throws -> ExitStatus {
    let settings = build.makeSettings(in: session)
    let everything = try FleetSelection(
      profiles: session.profiles, operands: nodeNames, places: session.places, takesFleets: true)
    let selection = try everything.having(.files)
    var report = selection.report
    var changes: [NodeChanges] = []
    if !report.hasErrors {
      let differences = selection.parts.map { part in
        FleetDifference(
          part, registry: selection.registry, settings: settings, against: formerDirectory ?? session.out)
      }
      // Without results everything is new, which a mistyped directory must not look like.
      if let named = formerDirectory, !differences.contains(where: \.hasFormer) {
        throw CommandFailure.usage(
          "--against \(named) contains no results of this fleet",
          help: "name the directory that an earlier build wrote to, such as out")
      }
      for difference in differences {
        let found = try difference.nodes()
        report.merge(found.report)
        changes += found.value ?? []
      }
    }
    if report.hasErrors {
      try session.show(report, sources: selection.registry)
      return .findings
    }
    for message in Set(report.diagnostics.filter { $0.code == ShippingRules.notBuilt.code }.map(\.message))
      .sorted()
    {
      Console.say(
        "warning: \(message), so its files were not compared; `\(imagegen: .build)` runs the step\n")
    }
    for fleet in everything.parts.map(\.context.fleet) where fleet.hasOwnFlake {
      Console.say("warning: \(fleet.name.value) has its own `flake`, so its nodes were not compared\n")
    }
    let unbuilt = changes.filter(\.wasNeverBuilt).map(\.node)
    if !unbuilt.isEmpty {
      Console.say(
        """
        warning: \(formerDirectory ?? session.out) has no build of \(unbuilt.abridged()), so everything counts as new \
        and every gate fails; build the former profiles first, or compare two commits with `review`

        """)
    }
    try Console.print(session.format == .json ? makeJSON(for: changes) : Array(makeText(for: changes).utf8))
    guard let limit else { return .done }
    return changes.contains { $0.wasNeverBuilt || $0.reach(limit) } ? .findings : .done
  }

  /// Returns the changes as text: for each node a summary, and a line for each file.
  private func makeText(for changes: [NodeChanges]) -> String {
    var lines: [String] = []
    for node in changes {
      if let line = describeAdditionOrRemoval(of: node) {
        lines.append(line)
        continue
      }
      let counts = node.counts.map { "\($0.count) \($0.kind)" }
      let unchanged = node.notCompared.isEmpty ? "nothing changes" : "nothing changes in what was compared"
      lines.append("\(node.node): \(counts.isEmpty ? unchanged : counts.joined(separator: ", "))")
      lines += summarizeEffects(on: node).map { "  \($0)" }
      for entry in node.entries { lines.append("  \(makeSign(for: entry)) \(entry.path)  (\(entry.words))") }
      lines += node.notCompared.map { "  ? \($0.path)  (not compared: \($0.reason))" }
    }
    return lines.joined(separator: "\n") + "\n"
  }

  /// Returns the only line of an added or removed node, or `nil` for any other.
  private func describeAdditionOrRemoval(of node: NodeChanges) -> String? {
    switch node.status {
    case .added: return "\(node.node): added to the fleet"
    case .removed:
      let leftData = node.entries.filter { $0.kind != "content" }.map(\.words)
      return (["\(node.node): removed from the fleet"] + leftData).joined(separator: "; ")
    case .kept, .renamed: return nil
    }
  }

  /// Returns the value of `status` in the JSON document, or nil for a node that stays.
  private func makeJSONName(for status: NodeChanges.Status) -> String? {
    switch status {
    case .kept: nil
    case .added: "added"
    case .removed: "removed"
    case .renamed: "renamed"
    }
  }

  /// Returns `+`, `-` or `~` for an added, removed or changed file.
  private func makeSign(for entry: NodeChanges.Entry) -> String {
    switch entry.change {
    case .added: "+"
    case .removed: "-"
    case .changed: "~"
    }
  }

  /// Returns a line for each effect that the changes have on a node, such as a reboot or an opened port.
  private func summarizeEffects(on node: NodeChanges) -> [String] {
    var lines: [String] = []
    if let formerName = node.status.formerName { lines.append("renamed from \(formerName)") }
    if !node.wipes.isEmpty {
      lines.append("wipes \(node.wipes.joined(separator: ", ")) when the node is installed again")
    }
    if node.reboots { lines.append("reboots") }
    for (word, names) in [
      ("opens", node.opens), ("closes", node.closes), ("stops protecting", node.unprotected),
      ("restarts", node.restarts), ("reloads", node.reloads),
      ("starts", node.starts),
      ("stops", node.stops),
    ]
    where !names.isEmpty {
      lines.append("\(word) \(names.joined(separator: ", "))")
    }
    return lines
  }

  /// Returns the changes as a JSON document.
  private func makeJSON(for changes: [NodeChanges]) -> [UInt8] {
    let unknown = { (file: NodeChanges.Unknown) in
      JSONValue.object(["path": .string(file.path), "reason": .string(file.reason)])
    }
    let nodes = changes.map { node in
      JSONValue.object([
        "node": .string(node.node),
        "status": makeJSONName(for: node.status).map(JSONValue.string),
        "renamedFrom": node.status.formerName.map(JSONValue.string),
        "wipes": .strings(node.wipes),
        "reboots": .bool(node.reboots),
        "opens": .strings(node.opens),
        "closes": .strings(node.closes),
        "unprotected": node.unprotected.isEmpty ? nil : .strings(node.unprotected),
        "restarts": .strings(node.restarts), "reloads": .strings(node.reloads),
        "starts": .strings(node.starts),
        "stops": .strings(node.stops),
        "changes": .array(
          node.entries.map { entry in
            .object([
              "path": .string(entry.path), "change": .string(entry.change.rawValue),
              "class": .string(entry.kind), "meaning": .string(entry.words),
            ])
          }),
        "notCompared": node.notCompared.isEmpty ? nil : .array(node.notCompared.map(unknown)),
      ])
    }
    return JSONValue.object(["version": .integer(1), "command": .string("diff"), "nodes": .array(nodes)])
      .pretty
  }
}
