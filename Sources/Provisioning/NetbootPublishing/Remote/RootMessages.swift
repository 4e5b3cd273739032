internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import NetbootCheck
internal import NetbootEmission

/// What `boot receive` and its client say to each other: lines of JSON, each answered by one, with raw files between.
/// rsync would copy files, whereas a root has to apply a request to its present state.
enum RootProtocol {
  static let version: Int = 1
  static let line: JSONLimits = JSONLimits(bytes: 64 << 20, depth: 16)
  static let machineLimit: Int = 20_000
  /// For the new files of one request, which both sides hold in memory.
  static let fileLimit: Int = 8 << 30
}

extension JSONValue {
  var asLine: [UInt8] { compact + [10] }

  /// A text of another host, without what a terminal would obey.
  fileprivate var printable: String? {
    text.map { String($0.unicodeScalars.filter { $0 == "\n" || $0.properties.generalCategory != .control }) }
  }
}

extension CommandFailure {
  var json: JSONValue {
    .object([
      "status": .integer(Int(status.rawValue)), "message": .string(message),
      "help": help.map(JSONValue.string),
    ])
  }

  init?(json: JSONValue) {
    guard let status = json["status"]?.number.flatMap(Int32.init(exactly:)).flatMap(ExitStatus.init),
      status != .done, let message = json["message"]?.printable
    else { return nil }
    self.init(status: status, message: message, help: json["help"]?.printable)
  }
}

extension RootView {
  var json: JSONValue {
    .object([
      "plan": plan.json, "exists": .bool(exists), "onlyPublishes": .bool(rights.onlyPublishes),
      "fleet": rights.fleet.map { .string("\($0)") }, "now": .integer(now),
      "unsigned": .strings(unsignedMachines.sorted()),
      "keepsLoaders": .bool(true), "supportsSites": .bool(true), "addsExpiries": .bool(true),
      "cards": serverCards.map { .array($0.map(\.json)) },
      "uncheckedDisks": .strings(ifAny: uncheckedDisks),
      "sightings": .array(sightings.values.map(\.json)),
      "generations": .array(
        generations.map {
          .object([
            "name": .string($0.name), "serving": .bool($0.isServing), "machines": .strings($0.machines),
            "otherFiles": .bool($0.hasOtherFiles),
          ])
        }),
    ])
  }

  init?(json: JSONValue) {
    guard let plan = json["plan"].flatMap(BootPlan.init(json:)), let now = json["now"]?.number,
      (0..<1 << 36).contains(now),
      let sightings = json.list("sightings", Sighting.init(json:)),
      let generations = json.list("generations", Self.generation),
      let unsigned = json.list("unsigned", \.text),
      let uncheckedDisks = json.list("uncheckedDisks", \.printable)
    else { return nil }
    self.init(
      plan: plan, exists: json["exists"] == .bool(true),
      rights: RootRights(
        onlyPublishes: json["onlyPublishes"] == .bool(true), fleet: json["fleet"]?.text.flatMap(Name.init)),
      now: now, sightings: Dictionary(sightings.map { ($0.mac, $0) }) { $1 }, generations: generations,
      uncheckedDisks: uncheckedDisks, unsignedMachines: Set(unsigned),
      server: ServerAge(ofView: json),
      serverCards: json["cards"] == nil ? nil : json.list("cards", ServerCard.init(json:)))
  }

  private static func generation(_ json: JSONValue) -> Generation? {
    guard let name = json["name"]?.printable, let machines = json.list("machines", \.printable) else {
      return nil
    }
    return Generation(
      name: name, isServing: json["serving"] == .bool(true), hasOtherFiles: json["otherFiles"] == .bool(true),
      machines: machines)
  }
}

extension ServerCard {
  fileprivate var json: JSONValue { .object(["name": .string(name), "address": .string("\(address)")]) }

  fileprivate init?(json: JSONValue) {
    guard let name = json["name"]?.printable, let address = json["address"]?.text.flatMap(IPAddress.init)
    else {
      return nil
    }
    self.init(name: name, address: address)
  }
}

extension RootOutcome {
  var json: JSONValue {
    let findings: [JSONValue] = report.sorted.map { finding in
      let place: String = finding.span.flatMap { registry.path(of: $0.source) }.map { $0 + ": " } ?? ""
      return .object([
        "code": .string("\(finding.code)"), "message": .string(place + finding.message),
        "help": finding.help.map(JSONValue.string),
      ])
    }
    return .object([
      "generation": generation.map(JSONValue.integer), "summary": .string(summary), "notes": .strings(notes),
      "warnings": .strings(warnings), "waiting": .strings(waiting),
      "enabling": enabling.map(JSONValue.string),
      "siteLines": siteLines.map(JSONValue.string), "findings": .array(findings),
    ])
  }

  init?(json: JSONValue) {
    guard let summary = json["summary"]?.printable, let notes = json.list("notes", \.printable),
      let warnings = json.list("warnings", \.printable), let waiting = json.list("waiting", \.printable),
      let findings = json.list("findings", Self.finding)
    else { return nil }
    self.init(
      generation: json["generation"]?.number, summary: summary, notes: notes, warnings: warnings,
      waiting: waiting,
      enabling: json["enabling"]?.printable, siteLines: json["siteLines"]?.printable,
      report: findings.reduce(into: Report()) { $0.add($1) })
  }

  private static func finding(_ json: JSONValue) -> Diagnostic? {
    guard let rule = ChainRules.all.first(where: { "\($0.code)" == json["code"]?.text }),
      let message = json["message"]?.printable
    else { return nil }
    return Diagnostic(rule, message, at: nil, help: json["help"]?.printable, severity: .error)
  }
}
