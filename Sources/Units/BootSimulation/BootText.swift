internal import UnitGraphs

/// Texts for people.
enum BootText {
  /// `12.5 s`; whole minutes from ten of them on.
  static func seconds(_ milliseconds: Int) -> String {
    let tenths = (milliseconds + 50) / 100
    return "\(tenths / 10).\(tenths % 10)"
  }

  static func padded(_ text: String, _ width: Int) -> String {
    text + String(repeating: " ", count: max(width - text.count, 0))
  }

  static func right(_ text: String, _ width: Int) -> String {
    String(repeating: " ", count: max(width - text.count, 0)) + text
  }
}

extension Timeline {
  /// The units that a person looks at, a line each with its bar, and the critical chain.
  public var text: String {
    let shown = shown
    let width = 40
    let end = max(entries.map(\.settled).max() ?? 0, 1)
    func column(_ time: Int) -> Int { min(time * width / end, width) }
    var text = """
      timeline in seconds since systemd started (* critical chain, - still working after systemd considers \
      it started)\n
      """
    text += "     start    ready\n"
    for entry in shown {
      let (first, last, settled) = (column(entry.start), column(entry.ready), column(entry.settled))
      let bar =
        String(repeating: " ", count: first)
        + (entry.ready > entry.start
          ? String(repeating: "=", count: max(last - first, 1))
          : entry.settled > entry.start ? "" : "|")
        + String(repeating: "-", count: max(settled - last, 0))
      let times =
        BootText.right(BootText.seconds(entry.start), 9) + BootText.right(BootText.seconds(entry.ready), 9)
      text += "\(entry.isCritical ? "*" : " ")\(times)  \(BootText.padded(bar, width + 1))  \(entry.unit)\n"
    }
    let hidden = entries.count - shown.count
    if hidden > 0 {
      text += "and \(hidden) unit\(hidden == 1 ? "" : "s") shipped with systemd that have no estimate\n"
    }
    text += "\(target) reached after \(BootText.seconds(total)) s\n"
    text += "critical chain: \(criticalChain.joined(separator: " -> "))\n"
    return text
  }
}

extension FailureImpact {
  /// What happens, a line for each way, for people.
  public var text: String {
    var text = "when \(unit) fails\n"
    if isSeenInTime {
      text += Self.lines("never start at boot", neverStart)
    } else {
      text +=
        "  systemd considers it started as soon as it runs (Type=simple or exec), so dependent units start\n"
      text += Self.lines("start at boot, then stop", neverStart)
    }
    if !neverStart.isEmpty {
      let lost = Set(neverStart.map(\.unit)).subtracting(comeBack)
      if isRetried, lost.isEmpty {
        text += "    all of them start once a restart of it succeeds\n"
      } else {
        let back = neverStart.map(\.unit).filter(comeBack.contains)
        if !back.isEmpty { text += "    start once it has started: \(back.joined(separator: ", "))\n" }
        if !lost.isEmpty {
          text += "    stay down until someone starts them: \(lost.sorted().joined(separator: ", "))\n"
        }
      }
    }
    text += Self.lines("start anyway, although they require it", startAnyway)
    text += Self.lines("start without it", doWithout)
    text += Self.lines("stop if it ends while they run", stop)
    text += Self.lines("restart if it restarts while they run", restart)
    text += Self.lines(
      isRetried ? "start once systemd gives up restarting it" : "start because it failed", handlers)
    if isAlone { text += "  no other unit is affected\n" }
    text += isRetried ? "  systemd restarts it (Restart=, Upholds=)" : "  systemd does not restart it"
    text += mostStarts.map { ", and gives up after \($0) failures in a row\n" } ?? "\n"
    if isConditional {
      text += "  if a condition skips it, it counts as started"
      text += skipAlong.isEmpty ? ", and no other unit is affected\n" : "\n"
      text += Self.lines("do not stay up then", skipAlong)
    }
    text += Self.lines("stop when an operator stops it", stopAlong)
    return text
  }

  private static func lines(_ title: String, _ effects: [Effect]) -> String {
    guard !effects.isEmpty else { return "" }
    let width = effects.map(\.unit.count).max() ?? 0
    return "  \(title):\n"
      + effects.map { effect in
        "    \(BootText.padded(effect.unit, width))  \(effect.dependency.rawValue)=\(effect.other)\n"
      }.joined()
  }
}

/// What falls with what: a row for each unit that fails.
public enum FailureMatrix {
  /// Wider tables are none: each unit gets a paragraph of its own.
  private static let widest = 40

  /// The table for people.
  public static func text(_ impacts: [FailureImpact]) -> String {
    let columns = self.columns(of: impacts)
    guard !impacts.isEmpty else { return "the boot starts none of these units\n" }
    guard columns.count <= widest else { return impacts.map(\.text).joined(separator: "\n") }
    let width = (columns + impacts.map(\.unit)).map(\.count).max() ?? 0
    var text = """
      effect of each failure: one row per failing unit, one column per affected unit
      first mark, at boot:      X does not start   ! starts anyway   ~ starts without it   . no effect
      second, once it has run:  s stops            r restarts                              . no effect

      """
    let numbers = columns.indices.map { BootText.right(String($0 + 1), 3) }.joined()
    text += BootText.padded("", width + 4) + numbers + "\n"
    for impact in impacts {
      let number = columns.firstIndex(of: impact.unit).map { String($0 + 1) } ?? ""
      let cells = columns.map { " " + (impact.unit == $0 ? "--" : sign(of: $0, in: impact)) }.joined()
      text += "\(BootText.right(number, 3)) \(BootText.padded(impact.unit, width))\(cells)\n"
    }
    for (index, column) in columns.enumerated() where !impacts.contains(where: { $0.unit == column }) {
      text += "\(BootText.right(String(index + 1), 3)) \(column)\n"
    }
    return text
  }

  /// The failing units first, then whatever else notices, each in order of name.
  private static func columns(of impacts: [FailureImpact]) -> [String] {
    let own = impacts.map(\.unit)
    let others = impacts.flatMap { impact in
      [impact.neverStart, impact.startAnyway, impact.doWithout, impact.stop, impact.restart].flatMap { $0 }
    }
    return own + Set(others.map(\.unit)).subtracting(own).sorted()
  }

  private static func sign(of unit: String, in impact: FailureImpact) -> String {
    func has(_ effects: [FailureImpact.Effect]) -> Bool { effects.contains { $0.unit == unit } }
    let atBoot =
      has(impact.neverStart) ? "X" : has(impact.startAnyway) ? "!" : has(impact.doWithout) ? "~" : "."
    return atBoot + (has(impact.stop) ? "s" : has(impact.restart) ? "r" : ".")
  }
}

extension StopOrder {
  /// The steps of a shutdown for people, the units of systemd's own counted.
  public var text: String {
    var text = "stop order: units in a step stop together, after the previous step has stopped\n"
    let steps = Dictionary(grouping: entries, by: \.step).sorted { $0.key < $1.key }
    let shown = steps.filter { $0.value.contains(where: \.isOwn) }
    for (index, step) in shown.enumerated() {
      text += "\(BootText.right(String(index + 1), 4)). "
      text += step.value.filter(\.isOwn).map { entry in
        entry.end.map { "\(entry.unit) (gone by \(BootText.seconds($0)) s)" }
          ?? "\(entry.unit) (no stop timeout)"
      }.joined(separator: ", ")
      text += "\n"
    }
    let others = entries.count { !$0.isOwn }
    if others > 0 { text += "and \(others) unit\(others == 1 ? "" : "s") shipped with systemd\n" }
    if !killed.isEmpty {
      text += "killed at the end because nothing stops them: \(killed.joined(separator: ", "))\n"
    }
    text +=
      longest.map { "all units stop within \(BootText.seconds($0)) s\n" }
      ?? "a unit without a stop timeout can block the shutdown forever\n"
    return text
  }
}

extension BootComparison {
  /// What differs, for people; `one` and `other` say whose is whose.
  public func text(_ one: String, _ other: String) -> String {
    guard !isEmpty else { return "\(one) and \(other) boot identically\n" }
    var text = "- \(one)\n+ \(other)\n"
    func add(_ title: String, _ removed: [String], _ added: [String]) {
      guard !removed.isEmpty || !added.isEmpty else { return }
      text += "\(title):\n" + removed.map { "  - \($0)\n" }.joined() + added.map { "  + \($0)\n" }.joined()
    }
    add("possible outcomes of the start", removedOutcomes, addedOutcomes)
    add(
      "jobs", removedJobs.map { "\($0.unit)/\($0.type.rawValue)" },
      addedJobs.map { "\($0.unit)/\($0.type.rawValue)" })
    add(
      "order", removedOrder.map { "\($0.first) before \($0.second)" },
      addedOrder.map { "\($0.first) before \($0.second)" })
    if !moved.isEmpty {
      text += "times in seconds:\n"
      let width = moved.map(\.before.unit.count).max() ?? 0
      for move in moved {
        text +=
          "  \(BootText.padded(move.before.unit, width))  \(Self.span(move.before)) becomes \(Self.span(move.after))\n"
      }
    }
    text += "target reached after: \(BootText.seconds(totalBefore)) s, \(BootText.seconds(totalAfter)) s\n"
    return text
  }

  private static func span(_ entry: Timeline.Entry) -> String {
    "\(BootText.seconds(entry.start)) to \(BootText.seconds(entry.ready))"
  }
}
