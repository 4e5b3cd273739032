internal import DiagnosticRendering
internal import Diagnostics
internal import Encodings
internal import Host
internal import Pipeline
internal import SystemdUnits
internal import UnitGraphs
internal import UnitInspection

/// One version of a directory of units, or of a node.
struct HostVersion {
  let conduct: HostConduct
  /// The only file that matters, where its unit has several sources.
  private let alternative: SourceID?
  private let places: PlaceNames
  private let tree: Snapshot

  /// `nil` for too many units.
  init?(_ host: HostUnits, registry: SourceRegistry, in tree: Snapshot) {
    guard let conduct = HostConduct(host) else { return nil }
    (self.conduct, alternative, self.tree) = (conduct, host.alternative, tree)
    places = PlaceNames(SourceMap(registry: registry, read: SourceFile.bytes))
  }

  var isAlternative: Bool { alternative != nil }

  var units: [String: HostConduct.Unit] {
    conduct.units.filter { alternative == nil || $0.value.span?.source == alternative }
  }

  /// Returns the units that another version lacks. A drop-in that a rename has left behind is not the unit.
  func units(missingFrom other: HostVersion) -> [String] {
    conduct.units.filter { name, unit in other.conduct.units[name].map { unit.hasFile && !$0.hasFile } ?? true
    }.map(\.key)
  }

  func place(of span: Span?) -> Place? {
    span.map { span in
      let found = HostWorkspace(tree.top).enter { places.text(of: span) }
      return Place(file: tree.path(of: found.file), line: found.line > 0 ? found.line : nil)
    }
  }

  func file(of unit: String) -> Place? { place(of: conduct.units[unit]?.span).map { Place(file: $0.file) } }
}

/// How a host boots and fails differently. A host that comes or goes has one version only.
struct BootChanges {
  private let base: HostVersion?
  private let head: HostVersion?
  /// The base's names of renamed units, by their new ones.
  private var formerNames: [String: String] = [:]
  /// Set where a unit's name alone does not tell which host is meant.
  var directory: String?
  /// Units that come or go, and of which that is said elsewhere.
  var announced: Set<String> = []
  /// The base's files that are still there, under a name that lint leaves out.
  var unread: Set<String> = []

  init(base: HostVersion?, head: HostVersion?, renames: [String: String] = [:]) {
    (self.base, self.head) = (base, head)
    guard let base, let head, !renames.isEmpty else { return }
    let new = head.units(missingFrom: base).sorted()
    var byFile = Dictionary(grouping: new.reversed()) { head.file(of: $0)?.file }
    for name in base.units(missingFrom: head).sorted() {
      if let file = base.file(of: name).flatMap({ renames[$0.file] }), let next = byFile[file]?.popLast() {
        formerNames[next] = name
      }
    }
  }

  var changes: [Change] { starts + lostDependencies + failures + exposures + time }

  private func former(_ name: String) -> String { formerNames[name] ?? name }

  private func isRenamedToUnread(_ name: String) -> Bool {
    base?.file(of: name).map { unread.contains($0.file) } ?? false
  }

  private var starts: [Change] {
    let (old, new) = (base?.units ?? [:], head?.units ?? [:])
    let names = Set(old.keys).union(new.keys).subtracting(formerNames.values).subtracting(announced)
    return names.sorted().compactMap { name in
      let (before, after) = (old[former(name)]?.start ?? .never, new[name]?.start)
      guard min(before, .never) != min(after ?? .never, .never), after != nil || !isRenamedToUnread(name)
      else { return nil }
      let words: String =
        switch after {
        case .always: before == .sometimes ? "now starts at every boot" : "now starts at boot"
        case .sometimes:
          "\(before == .always ? "may no longer" : "may now") start at boot: systemd has to break an ordering cycle, or cannot load a unit"
        case .never: "no longer starts at boot"
        case .refused: "no longer starts at boot: systemd refuses it"
        case .withheld: "no longer starts at boot: Podman's generator refuses it"
        case .deprived: "no longer starts at boot: it requires a unit that is refused"
        case nil: "no longer starts at boot: it is removed"
        }
      return Change(
        after ?? .never < before ? .nowStarts : .noLongerStarts, "\(name: name) \(own: words)",
        at: head?.file(of: name) ?? base?.file(of: former(name)), ["unit": .string(name)])
    }
  }

  /// Lint must assume that another package has a missing unit. Here it is known that the host had it.
  private var lostDependencies: [Change] {
    guard let base, let head else { return [] }
    let removed: Set<String> = Set(base.conduct.units.keys).subtracting(head.conduct.units.keys).union(
      formerNames.values)
    let kinds: [DependencyKind] = [
      .triggers, .requires, .requisite, .bindsTo, .upholds, .onFailure, .onSuccess, .wants,
    ]
    let ties = head.conduct.ties.sorted { ($0.key.unit, $0.key.other) < ($1.key.unit, $1.key.other) }
    return ties.compactMap { tie, lines in
      let names: [String] = [tie.other, UnitName(tie.other)?.template?.description].compactMap(\.self)
      guard head.conduct.units[tie.unit] != nil, !head.conduct.present.contains(tie.other),
        let lost = names.last(where: removed.contains), let kind = kinds.first(where: { lines[$0] != nil })
      else { return nil }
      let use: Sentence =
        kind == .triggers ? "starts \(name: tie.other)" : "has \(name: kind.rawValue + "=" + tie.other)"
      let fate: Sentence =
        formerNames.first { $0.value == lost }.map { "renamed to \(name: $0.key)" } ?? "removed"
      return Change(
        .lostDependency, "\(name: tie.unit) still \(use), which is \(fate)",
        at: head.place(of: lines[kind] ?? nil) ?? head.file(of: tie.unit),
        ["unit": .string(tie.unit), "dependency": .string(kind.rawValue), "lost": .string(tie.other)])
    }
  }

  /// Harm to units that the base started too.
  private var failures: [Change] {
    guard let base, let head else { return [] }
    return head.conduct.failures.sorted { $0.key < $1.key }.flatMap { failed, effects in
      let known = base.conduct.failures[former(failed)] ?? [:]
      let worse = effects.filter { name, effect in
        base.conduct.jobs.contains(former(name)) && known[former(name)].map { $0.harm < effect.harm } ?? true
      }
      return Dictionary(grouping: worse.values, by: \.harm).sorted { $0.key > $1.key }.compactMap {
        _, group in
        failure(of: failed, group.sorted { $0.tie.unit < $1.tie.unit }, base.conduct, head)
      }
    }
  }

  private func failure(
    of failed: String, _ effects: [HostConduct.Effect], _ base: HostConduct, _ head: HostVersion
  ) -> Change? {
    let formerTies = { (effect: HostConduct.Effect) in
      Set((base.ties[.init(former(effect.tie.unit), on: former(effect.tie.other))] ?? [:]).keys)
    }
    guard let cause = effects.first(where: { !formerTies($0).contains($0.dependency) }) ?? effects.first
    else { return nil }
    let units = effects.map(\.tie.unit)
    let ties = head.conduct.ties[cause.tie] ?? [:]
    let directive = cause.dependency.rawValue + "="
    let replaced = formerTies(cause).subtracting(ties.keys).map { $0.rawValue + "=" }.min()
    let isDirect = units == [cause.tie.unit] && cause.tie.other == failed
    // PropagatesStopTo= is written in the unit that fails.
    let isOwn = ties[cause.dependency] != nil
    var reason: Sentence =
      !isOwn
      ? "\(name: cause.tie.other) has \(name: directive + cause.tie.unit)"
      : isDirect ? "\(name: directive)" : "\(name: cause.tie.unit) has \(name: directive + cause.tie.other)"
    if let replaced { reason = "\(reason) instead of \(name: replaced)" }
    let line = isOwn ? ties : head.conduct.ties[.init(cause.tie.other, on: cause.tie.unit)] ?? [:]
    let (one, several, word) =
      switch cause.harm {
      case .staysDown: ("stays down", "stay down", "stays-down")
      case .stops: ("stops", "stop", "stops")
      case .restarts: ("restarts with it", "restart with it", "restarts")
      }
    var change = Change(
      .failure,
      "if \(name: failed) fails, \(names: units) now \(own: units.count == 1 ? one : several): \(reason)",
      at: head.place(of: line[cause.dependency] ?? nil),
      [
        "unit": .string(failed), "effect": .string(word), "affected": .strings(units),
        "dependency": .string(cause.dependency.rawValue),
      ])
    change.subject = (directory ?? "").child(failed)
    return change
  }

  private var exposures: [Change] {
    (head?.units ?? [:]).sorted { $0.key < $1.key }.compactMap { name, unit in
      guard let after = unit.exposure, let before = base?.conduct.units[former(name)]?.exposure,
        after > before
      else { return nil }
      return Change(
        .exposure, "\(name: name): exposure \(own: Self.decimal(before)) -> \(own: Self.decimal(after))",
        at: directory == nil ? nil : head?.file(of: name),
        ["unit": .string(name), "beforeTenths": .integer(before), "afterTenths": .integer(after)])
    }
  }

  private var time: [Change] {
    guard head?.isAlternative == false, let before = base?.conduct.arrival, let after = head?.conduct.arrival
    else { return [] }
    let (was, now) = (
      Self.decimal((before.milliseconds + 50) / 100), Self.decimal((after.milliseconds + 50) / 100)
    )
    guard was != now else { return [] }
    return [
      Change(
        .time, "\(name: after.target) is reached after an estimated \(own: now) s instead of \(own: was) s",
        at: directory.map { Place(file: $0.isEmpty ? "." : $0) },
        [
          "unit": .string(after.target), "beforeMilliseconds": .integer(before.milliseconds),
          "afterMilliseconds": .integer(after.milliseconds),
        ])
    ]
  }

  private static func decimal(_ tenths: Int) -> String { "\(tenths / 10).\(tenths % 10)" }
}
