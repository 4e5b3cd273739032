public import Diagnostics
public import FleetModel
internal import NodeUnits
internal import Profiles
public import SystemdUnits
internal import UnitGraphs
public import UnitLint

/// Checks the profiles of whole fleets and lints their generated units, in one pass over the nodes.
///
/// It reads no secret, runs no build step, and hides no finding.
public struct FleetLint {
  /// The findings about the profiles, and the errors in units that would stop a build.
  public private(set) var profileFindings: Report = .init()
  /// All other findings about the units.
  public private(set) var unitFindings: Report = .init()
  public private(set) var nodeCount: Int = 0
  public private(set) var unitCount: Int = 0
  public private(set) var dropInCount: Int = 0
  /// The fleets whose units are in a flake of their own, and so are not linted.
  public private(set) var ownFlakes: [String] = []
  /// The user's Nix modules, whose units are not linted either.
  public private(set) var ownModules: Set<String> = []

  private let settings: LintSettings
  private let isClosed: Bool
  private let memo: LintMemo = .init()

  /// - Parameters:
  ///   - settings: The version of systemd, and whether gaps in the sandbox are reported.
  ///   - isClosed: Whether no unit exists besides the generated ones.
  public init(settings: LintSettings, isClosed: Bool) {
    self.settings = settings
    self.isClosed = isClosed
  }

  /// Checks a fleet, and passes each node that has units to `visit`.
  public mutating func check(_ part: FleetSelection.Part, visit: (Node, [UnitFile]) -> Void)
    throws(CommandFailure)
  {
    let today = try FleetChecking.today()
    let findings = FleetChecking.report(on: part.nodes, in: part.context, today: today) { shape, node in
      visit(node, shape.units)
      return lint(shape, of: node)
    }
    profileFindings.merge(findings)
    nodeCount += part.nodes.count
    if part.context.fleet.hasOwnFlake { ownFlakes.append("fleet \(part.context.fleet.name.value)") }
  }

  /// Records the findings about a node's units, except for the errors that would stop its build, which it returns.
  private mutating func lint(_ shape: UnitShape, of node: Node) -> Report {
    ownModules.formUnion(node.ownModulePaths)
    let shippedFiles = node.shippedUnitFiles
    unitCount += shape.units.count { !$0.isDropIn } + shippedFiles.count { !$0.isInSubdirectory }
    dropInCount += shape.units.count(where: \.isDropIn) + shippedFiles.count(where: \.isInSubdirectory)
    let found = memo.report(
      on: shape, of: node, knowledge: KnowledgeSummary(of: node, units: shape.units).bytes
    ) {
      NodeUnitLint.report(
        on: shape.units, of: node, settings: settings(for: node),
        stock: isClosed ? .none : NodeKnowledge.stock(of: node))
    }
    // `build` knows less of the node, so with the same systemd it finds no further error.
    let mayFailToBuild = found.hasErrors || isClosed || settings.isVersionGiven
    let errors =
      mayFailToBuild ? BuildEnvironment.none.lint.buildReport(on: shape, of: node).errors : Report()
    let others = found.filter { finding in
      !errors.diagnostics.contains {
        ($0.code, $0.span, $0.unit) == (finding.code, finding.span, finding.unit)
      }
    }
    unitFindings.merge(Self.attribute(others, to: node))
    return Self.attribute(errors, to: node)
  }

  private func settings(for node: Node) -> LintSettings {
    var nodeSettings = NodeKnowledge.buildSettings(for: node)
    nodeSettings.systemdVersion = settings.systemdVersion
    nodeSettings.isVersionGiven = settings.isVersionGiven
    nodeSettings.hostPackages = settings.hostPackages
    nodeSettings.reportsHardening = settings.reportsHardening
    nodeSettings.files = NodeKnowledge.files(of: node)
    return nodeSettings
  }

  /// Names the node in each finding with a line, because a service's line may be wrong on only some of its nodes.
  private static func attribute(_ report: Report, to node: Node) -> Report {
    var attributed = Report()
    for var finding in report.diagnostics {
      if finding.span != nil { finding.node = node.name.value.description }
      attributed.add(finding)
    }
    return attributed
  }
}

extension Node {
  /// The paths of the user's Nix modules, beginning with the name of the fleet.
  public var ownModulePaths: [String] { ownModules.map { "\(fleet)/\($0.path.value)" } }
}
