public import Artifacts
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
  /// - Parameters:
  ///   - today: `nil` leaves out what depends on the date.
  ///   - isCancelled: Asked before each node. Once it returns `true`, the other nodes are left out.
  public static func report(
    on nodes: [Name], in context: FleetContext, today: CalendarDate? = nil,
    isCancelled: () -> Bool = { false }
  ) -> Report {
    check(
      nodes, in: context, today: today, environment: .none, lintUnits: BuildEnvironment.none.lint.buildReport,
      isCancelled: isCancelled
    ) { _ in }.report
  }

  /// Checks and describes some nodes, and returns the files of the flake that they share.
  ///
  /// - Parameter visit: Gets the products of each node that has no error.
  public static func describe(_ nodes: [Name], in context: FleetContext, visit: (NodeProducts) -> Void)
    -> Checked<[Artifact]>
  {
    let environment = BuildEnvironment.forDescribing(fleetIn: context.profiles.folder)
    return check(
      nodes, in: context, today: nil, environment: environment, lintUnits: environment.lint.buildReport,
      visit: visit)
  }

  static func report(
    on nodes: [Name], in context: FleetContext, today: CalendarDate?, lintUnits: (UnitShape, Node) -> Report
  ) -> Report {
    check(nodes, in: context, today: today, environment: .none, lintUnits: lintUnits) { _ in }.report
  }

  private static func check(
    _ nodes: [Name], in context: FleetContext, today: CalendarDate?, environment: BuildEnvironment,
    lintUnits: (UnitShape, Node) -> Report, isCancelled: () -> Bool = { false }, visit: (NodeProducts) -> Void
  ) -> Checked<[Artifact]> {
    var report = context.profiles.ownFlakeReport
    var gathering = FleetGathering(context.fleet)
    var sharedFiles: [Artifact]?
    for name in nodes {
      if isCancelled() { return Checked(nil, report) }
      let built = NodeBuilding.build(
        name, in: context, inputs: .zero, environment: environment, lintUnits: lintUnits)
      report.merge(built.report)
      guard let products = built.value else { continue }
      gathering.add(products.node)
      visit(products)
    }
    report.merge(context.moduleSyntaxFindings)
    let support = today.map(ReleaseSupport.init)
    if let flake = context.profiles.ownFlake {
      if let support, let lock = try? HostFile.read(flake.value + "/flake.lock", limit: LockFile.limit) {
        report.merge(support.report(onOwnLock: lock, at: flake.span))
      }
    } else if gathering.hasFlake, !report.hasErrors {
      // The flake of a part of the nodes would be found to lack the others.
      let isWhole = nodes.count == context.profiles.nodes.count && context.incomplete.isEmpty
      let flake = isWhole ? gathering.flake(for: context.fleet) : nil
      report.merge(flake?.report ?? NixEmission.report(onLockOf: context.fleet).errors)
      sharedFiles = flake?.value
      if let support { report.merge(support.report(on: context.fleet)) }
    }
    return Checked(sharedFiles, report)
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
