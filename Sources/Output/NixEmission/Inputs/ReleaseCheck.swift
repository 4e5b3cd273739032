internal import Diagnostics
internal import Encodings
internal import FleetModel

/// What the release that nixpkgs follows says about the nodes and the pinned commit.
struct ReleaseCheck {
  /// Commits of nixpkgs that the example fleets have, with their releases: a new `ref` beside one of them is half a
  /// change. Commits of the month in which a branch is made do not show it otherwise.
  private static let known = ["687f05a9184cad4eaf905c48b63649e3a86f5433": NixOSRelease(year: 25, month: 11)]

  private let fleet: Fleet
  private let release: NixOSRelease
  private let branch: Sourced<String>

  init?(_ fleet: Fleet) {
    guard let nixpkgs = fleet.nixpkgs, let release = fleet.nixosRelease else { return nil }
    (self.fleet, self.release, branch) = (fleet, release, nixpkgs.branch ?? nixpkgs.url)
  }

  func report(on nodes: NixNodes) -> Report {
    var report = Report()
    let related = branch.span.map { [Label("nixpkgs follows \(branch.value)", at: $0)] } ?? []
    if let facter = nodes.hardwareReport, let first = NixOSRelease("25.11"), release < first {
      report.add(
        Diagnostic(
          .noReportOption, "NixOS \(release) cannot read \(facter.value)", at: facter.span, related: related,
          help: "let nixpkgs follow nixos-\(first) or later, or remove `facter`"))
    }
    for (version, place) in nodes.stateVersions.sorted(by: { $0.key < $1.key }) where version > release {
      report.add(
        Diagnostic(
          .laterStateVersion, "state version \(version) is later than NixOS \(release)", at: place.span,
          related: related,
          help: "set `nixos` to the release that the node was installed with, for a new node \(release)"))
    }
    if let pin = fleet.nixpkgs?.pin, let flaw = flaw(of: pin.value) {
      report.add(
        Diagnostic(
          .pinOfOtherBranch, "nixpkgs follows \(branch.value), but its commit is \(flaw)", at: pin.span,
          related: related,
          help: "run `imagegen pin \(fleet.name.value) --input nixpkgs` to move the pin to that branch"))
    }
    return report
  }

  private func flaw(of pin: FlakeInput.Pin) -> String? {
    if let other = Self.known[pin.revision], other != release { return "of nixos-\(other)" }
    // Branches are made in the month of the release.
    let start = CalendarDate(year: 2000 + release.year, month: release.month, day: 1)
    return pin.lastModified < start.daysSince1970 * 86_400 ? "older than that branch" : nil
  }
}
