import Diagnostics
import FleetModel
import Hardening
import NodeUnits
import SystemdUnits
import Testing
import UnitLint

@testable import Pipeline

/// Findings in generated units speak of the profile, and never of the unit's lines.
struct ProfileHelpTests {
  private static let header: String = "command: [{program: server}]\n"

  /// Lints the node of a service with these keys.
  private func findings(_ keys: String) throws -> [Diagnostic] {
    try findings(on: try #require(try TextFleet(service: keys).model).node)
  }

  private func findings(on node: Node) throws -> [Diagnostic] {
    var settings = LintSettings()
    settings.reportsHardening = true
    let units = try #require(NodeUnits.units(for: node).value)
    return NodeUnitLint.report(on: units, of: node, settings: settings, stock: NodeKnowledge.stock(of: node))
      .sorted
  }

  /// Returns the ways in which a profile can have the lines of a unit: all under `unit`, or with its own keys if possible.
  private func services(like example: String, from service: Service) -> [Service] {
    var verbatim = service
    var native = service
    var section = ""
    for (number, line) in example.split(separator: "\n").enumerated() {
      if line.hasPrefix("[") { section = String(line.dropFirst().dropLast()) }
      guard ["Unit", "Service", "Install"].contains(section), let equals = line.firstIndex(of: "=") else {
        continue
      }
      let origin = Origin.profile(
        Span(source: SourceID(index: 0), start: 10_000 + number, end: 10_000 + number))
      let value = Sourced(String(line[line.index(after: equals)...]), origin)
      let directive = RawDirective(section: section, key: String(line[..<equals]), value: value)
      verbatim.rawDirectives.append(directive)
      if !set(directive, in: &native) { native.rawDirectives.append(directive) }
    }
    return [verbatim, native]
  }

  /// Gives a service the key for a directive, and returns whether there is one.
  private func set(_ directive: RawDirective, in service: inout Service) -> Bool {
    let text = directive.value.value
    let origin = directive.value.origin
    switch directive.key {
    case "ExecStart":
      service.command = UnitWords.names(text).map { CommandWord(Sourced(.text($0), origin)) }
    case "Type":
      guard let kind = StartPolicy.Kind(rawValue: text) else { return false }
      service.start.kind = Sourced(kind, origin)
    case "User":
      guard let name = AccountName(text) else { return false }
      service.identity = .account(Sourced(name, origin))
    case "Environment":
      let parts = text.split(separator: "=", maxSplits: 1).map(String.init)
      guard parts.count == 2, let name = VariableName(parts[0]) else { return false }
      service.environment.append(
        EnvironmentEntry(name: Sourced(name, origin), value: Sourced(parts[1], origin)))
    case let key where EffectiveSandbox.includes(directive: key):
      service.sandbox.exceptions.append(
        .init(directive: Sourced(key, origin), values: [directive.value], reason: Sourced("a test", origin)))
    default: return false
    }
    return true
  }

  @Test func `the example of every rule gets help that names a key, and no line of a unit`() throws {
    var node = try #require(try TextFleet(service: Self.header).model).node
    let service = node.services[0]
    var codes: Set<Code> = []
    for variant in UnitLintRules.all.flatMap({ services(like: $0.example, from: service) }) {
      node.services[0] = variant
      for finding in try findings(on: node) {
        let help = try #require(finding.help)
        let parts = help.split(separator: "`", omittingEmptySubsequences: false)
        let prose = stride(from: 0, to: parts.count, by: 2).map { parts[$0] }.joined()
        let comment: Comment = "\(finding.code): \(help)"
        #expect(parts.count > 2 && (help.contains("service app") || help.hasPrefix("in the node")), comment)
        #expect(!prose.contains(/[A-Z][A-Za-z]+=|\blines?\b|drop-in|\[[A-Z][a-z]/), comment)
        #expect(finding.span?.source.index != .max && finding.span != nil, comment)
        #expect(finding.related.allSatisfy { $0.span.source.index != .max }, comment)
        codes.insert(finding.code)
      }
    }
    #expect(codes.count > 130)
  }

  @Test func `java is marked at its preset, or else at its service, and gets the preset application`() throws
  {
    for sandbox in ["", "sandbox: {preset: network-daemon}"] {
      let node = try #require(try TextFleet(service: "command: [/usr/bin/java]\n" + sandbox).model).node
      let finding = try #require(try findings(on: node).first { $0.code == Code("SE016") })
      #expect(
        finding.span == (sandbox.isEmpty ? node.services[0].name.span : node.services[0].sandbox.preset.span))
      #expect(finding.message.contains("MemoryDenyWriteExecute="))
      #expect(finding.help == "in service app, set `sandbox: {preset: application}`")
    }
  }

  @Test(arguments: [
    ("SE016", "command: [/usr/bin/node]\nsandbox: {preset: storage-daemon}"),
    ("SE011", header + "working-directory: /home/app"),
    ("SE009", "command: [{program: server}, --data-dir, /srv/app]"),
    ("SE009", "command: [{program: server}, --log-file, /var/log/app/a.log]"),
    ("SE030", "command: [/usr/sbin/chronyd]"),
    ("SE030", "command: [/usr/bin/unshare]"),
    ("EX043", header + "limits: {nofile: infinity}"),
    (
      "SE019",
      header
        + "start: {type: notify}\nsandbox: {except: {RestrictAddressFamilies=: {value: AF_INET, reason: a}}}"
    ),
  ])
  func `the YAML in the help ends the finding, and causes no other`(code: String, keys: String) throws {
    let help = try #require(try findings(keys).first { $0.code.description == code }?.help)
    let pasted = help.split(separator: "`").filter { $0.contains(": ") }
    let names = pasted.map { $0.prefix { $0 != ":" } }
    let kept = keys.split(separator: "\n").filter { !names.contains($0.prefix { $0 != ":" }) }
    let changed = (kept + pasted).joined(separator: "\n")
    #expect(try findings(changed).filter { $0.code != Code("SE013") }.map(\.code) == [], "\(changed)")
    #expect(try TextFleet(service: changed).findings.filter { $0.severity > .note }.map(\.message) == [])
  }

  @Test func `a finding in a task names the task`() throws {
    let keys = Self.header + "tasks: {tidy: {script: \"true\", schedule: \"*-*-31\"}}"
    let finding = try #require(try findings(keys).first { $0.code == Code("TI010") })
    #expect(finding.help?.hasPrefix("in `tasks.tidy.schedule` of service app, ") == true)
  }
}
