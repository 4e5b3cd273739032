internal import Building
internal import DiagnosticRendering
internal import Diagnostics
internal import FleetModel
internal import Host
internal import Pipeline
internal import Profiles
internal import SecretStore
internal import UnitInspection

/// What `imagegen check` says of an open text's fleet, or `imagegen lint` of any other open text.
struct Examination {
  private(set) var findings: [Finding] = []
  /// Why `lint` does not take the file. Editors send all files of a type, so this is not a finding.
  private(set) var refusal: String?
  /// The fleet's nodes, each with its services and roles. It is empty for any other text.
  private(set) var roster: [NodeEntry] = []

  /// - Parameters:
  ///   - node: The only node to check, as though the fleet had no others but its voters.
  ///   - isCancelled: Asked before each node. Once it returns `true`, the findings are incomplete.
  init(_ around: Surroundings, only node: Name? = nil, isCancelled: () -> Bool = { false }) {
    self = around.enter {
      var examination = Examination()
      do throws(CommandFailure) { try examination.run(around, only: node, isCancelled: isCancelled) } catch {
        if error.status == .usage, around.document.place.profile == nil {
          examination.refusal = error.message
        } else {
          examination.findings.append(Finding(error, at: around.location(0..<0)))
        }
      }
      return examination
    }
  }

  private init() {}

  private mutating func run(_ around: Surroundings, only node: Name?, isCancelled: () -> Bool)
    throws(CommandFailure)
  {
    let place = around.document.place
    if case .profile(_, let fleet)? = place.profile {
      let folders = ProjectFolders(of: fleet, top: place.tree.top)
      let selection = try FleetSelection(
        profiles: fleet, operands: node.map { [$0.description] } ?? [], places: folders.places, isNarrow: true
      )
      roster = selection.parts.flatMap(\.context.fleet.roster)
      let report = try selection.findings(
        secrets: SecretStores(folders.secrets), out: folders.out, isCancelled: isCancelled)
      // These stay if the settings cannot be read.
      take(report, around, file: selection.registry.path(of:))
      var registry = selection.registry
      let profiles = ProjectFolders.project(of: fleet).map { $0 + "/profiles" } ?? fleet
      let shown = try AcceptedFindings.remove(from: report, profiles: profiles, registry: &registry)
      take(shown, around, file: registry.path(of:))
    } else {
      var units = UnitPlaces(profiles: place.tree.top)
      units.paths = [place.path]
      var request = LintRequest(units)
      request.provesFixes = true
      let answer = try place.profile == .settings ? request.answerForSettings() : request.answer()
      take(answer.report, around, file: answer.file(of:))
      if let note = Self.note(onLink: place.path + ".d", around) { findings.append(note) }
    }
  }

  private mutating func take(_ report: Report, _ around: Surroundings, file: (SourceID) -> String?) {
    findings = SameFindings.groups(of: report.sorted).map { same in
      // The linter takes it for a link to nothing, and would advise to delete it.
      if let link = same.first.span.flatMap({ file($0.source) }), let note = Self.note(onLink: link, around) {
        return note
      }
      return Finding(same, top: around.location(0..<0)) { span in
        file(span.source).flatMap { around.location(Int(span.start)..<Int(span.end), in: $0) }
      }
    }
  }

  /// `nil` unless the path leads out of the tree.
  private static func note(onLink path: String, _ around: Surroundings) -> Finding? {
    let tree = around.document.place.tree
    guard !tree.contains(path) else { return nil }
    return Finding(note: "not read: \(path) leads out of \(tree.top)", at: around.location(0..<0))
  }
}
