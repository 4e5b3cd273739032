public import Diagnostics
internal import Digests
public import Encodings
public import FleetModel
internal import Host
internal import NixEmission
public import Profiles

/// Everything that can be said of a fleet without writing it.
public enum FleetChecking {
  /// All findings about some nodes, and about the fleet's own files when these are all nodes it has.
  ///
  /// - Parameter today: `nil` leaves out what depends on the date.
  public static func report(on nodes: [Name], in context: FleetContext, today: CalendarDate? = nil) -> Report
  {
    report(on: nodes, in: context, today: today, lintUnits: BuildEnvironment.none.lint.buildReport)
  }

  static func report(
    on nodes: [Name], in context: FleetContext, today: CalendarDate?, lintUnits: (UnitShape, Node) -> Report
  ) -> Report {
    var report = context.profiles.ownFlakeReport
    var gathering = FleetGathering(context.fleet)
    for name in nodes {
      let built = NodeBuilding.build(
        name, in: context, inputs: .zero, environment: .none, lintUnits: lintUnits)
      report.merge(built.report)
      if let node = built.value?.node { gathering.add(node) }
    }
    let support = today.map(ReleaseSupport.init)
    if let flake = context.profiles.ownFlake {
      if let support, let lock = try? HostFile.read(flake.value + "/flake.lock", limit: LockFile.limit) {
        report.merge(support.report(onOwnLock: lock, at: flake.span))
      }
    } else if gathering.hasFlake, !report.hasErrors {
      // The flake of a part of the nodes would be found to lack the others.
      let isWhole = nodes.count == context.profiles.nodes.count && context.incomplete.isEmpty
      report.merge(
        isWhole
          ? gathering.flake(for: context.fleet).report : NixEmission.report(onLockOf: context.fleet).errors)
      if let support { report.merge(support.report(on: context.fleet)) }
    }
    return report
  }

  /// `$IMAGEGEN_TODAY`, or the date in UTC.
  public static func today() throws(CommandFailure) -> CalendarDate {
    guard let text = HostEnvironment.value("IMAGEGEN_TODAY"), !text.isEmpty else {
      return CalendarDate(daysSince1970: HostClock.secondsSince1970 / 86_400)
    }
    guard let day = ReleaseDay(text) else {
      throw .usage(
        "IMAGEGEN_TODAY is \(text), which is not a date", help: "write it as YYYY-MM-DD, or unset it")
    }
    return CalendarDate(daysSince1970: day.epoch / 86_400)
  }
}
