internal import Building
internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Pipeline
internal import Profiles
internal import ProgramSources

/// `imagegen diff`: what a build would change, and what that means for the node.
enum DiffCommand {
  static func run(_ session: Session) throws(CommandFailure) -> ExitStatus {
    let options = DiffOptions(session)
    let everything = try FleetSelection(
      profiles: session.profiles, operands: options.nodes, places: session.places, takesFleets: true)
    let selection = try everything.having(.files)
    var report = selection.report
    var changes: [NodeChanges] = []
    if !report.hasErrors {
      let differences = selection.parts.map { part in
        FleetDifference(
          part, registry: selection.registry, settings: options.settings, against: options.former)
      }
      // Without results everything is new, which a mistyped directory must not look like.
      if let named = session.arguments.value("against"), !differences.contains(where: \.hasFormer) {
        throw .usage(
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
    try Console.print(session.format == .json ? json(changes) : Array(text(changes).utf8))
    guard let limit = options.limit else { return .done }
    return changes.contains { $0.reach(limit) } ? .findings : .done
  }

  private static func text(_ changes: [NodeChanges]) -> String {
    var lines: [String] = []
    for node in changes {
      if let line = line(forWholeNode: node) {
        lines.append(line)
        continue
      }
      let counts = node.counts.map { "\($0.count) \($0.kind)" }
      let unchanged = node.notCompared.isEmpty ? "nothing changes" : "nothing changes in what was compared"
      lines.append("\(node.node): \(counts.isEmpty ? unchanged : counts.joined(separator: ", "))")
      lines += sentences(node).map { "  \($0)" }
      for entry in node.entries { lines.append("  \(sign(of: entry)) \(entry.path)  (\(entry.words))") }
      lines += node.notCompared.map { "  ? \($0.path)  (not compared: \($0.reason))" }
    }
    return lines.joined(separator: "\n") + "\n"
  }

  /// Returns the only line of an added or removed node, or `nil` for any other.
  private static func line(forWholeNode node: NodeChanges) -> String? {
    switch node.status {
    case .added: return "\(node.node): added to the fleet"
    case .removed:
      let leftData = node.entries.filter { $0.kind != "content" }.map(\.words)
      return (["\(node.node): removed from the fleet"] + leftData).joined(separator: "; ")
    case .kept, .renamed: return nil
    }
  }

  private static func name(of status: NodeChanges.Status) -> String? {
    switch status {
    case .kept: nil
    case .added: "added"
    case .removed: "removed"
    case .renamed: "renamed"
    }
  }

  private static func sign(of entry: NodeChanges.Entry) -> String {
    switch entry.change {
    case .added: "+"
    case .removed: "-"
    case .changed: "~"
    }
  }

  /// What all changes of a node come to.
  private static func sentences(_ node: NodeChanges) -> [String] {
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

  private static func json(_ changes: [NodeChanges]) -> [UInt8] {
    let unknown = { (file: NodeChanges.Unknown) in
      JSONValue.object(["path": .string(file.path), "reason": .string(file.reason)])
    }
    let nodes = changes.map { node in
      JSONValue.object([
        "node": .string(node.node),
        "status": name(of: node.status).map(JSONValue.string),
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

/// The arguments of `diff`.
private struct DiffOptions {
  let nodes: [String]
  let settings: BuildSettings
  /// The results that a build is compared with.
  let former: String
  let limit: ChangeLimit?

  init(_ session: Session) {
    nodes = session.arguments.operands
    settings = BuildSettings(session)
    former = session.arguments.value("against") ?? session.out
    limit = session.arguments.value("fail-on").flatMap(ChangeLimit.init)
  }
}
