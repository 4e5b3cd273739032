public import Diagnostics
public import Encodings
public import FleetModel

/// Whether a release of NixOS still gets updates. Results of `build` contain findings, so only `check` asks this.
public struct ReleaseSupport {
  private let today: CalendarDate

  public init(on today: CalendarDate) { self.today = today }

  /// Releases appear at the end of May and of November.
  private var current: NixOSRelease {
    NixOSRelease(
      year: today.year - (today.month < 6 ? 2001 : 2000), month: (6...11).contains(today.month) ? 5 : 11)
  }

  /// About the nixpkgs of a generated flake.
  public func report(on fleet: Fleet) -> Report {
    // NX057 reports a fleet that does not name its nixpkgs.
    guard let nixpkgs = fleet.nixpkgs, let release = fleet.nixosRelease,
      let place = (nixpkgs.branch ?? nixpkgs.url).span
    else { return Report() }
    let name = fleet.name.value
    return report(
      on: release, at: place,
      help:
        "change \(release) to \(current) here, run `imagegen pin \(name) --input nixpkgs`, then `\(imagegen: .deploy, name, "--reboot", "needed")`; "
        + "do not change `target.nixos`, the state version")
  }

  /// About the input nixpkgs in the lock of the user's flake. Nix reports a lock that is damaged.
  public func report(onOwnLock bytes: [UInt8], at span: Span?) -> Report {
    guard let nixpkgs = (try? FlakeLock(bytes))?["nixpkgs"], let release = NixOSRelease(of: nixpkgs.original)
    else { return Report() }
    return report(
      on: release, at: span,
      help: "let nixpkgs follow nixos-\(current) in your flake.nix, run `nix flake lock`, then deploy with "
        + "`--reboot needed`; do not change `system.stateVersion`")
  }

  private func report(on release: NixOSRelease, at span: Span?, help: String) -> Report {
    // Updates end with the seventh month after the release.
    let (year, month) = (2000 + release.year + (release.month + 6) / 12, (release.month + 6) % 12 + 1)
    let end = CalendarDate(year: year, month: month, day: CalendarDate.daysIn(month: month, of: year))
    guard end < today else { return Report() }
    return Report(
      Diagnostic(
        .unsupportedRelease, "support for NixOS \(release) ended on \(end.text): it gets no security updates",
        at: span, help: help))
  }
}
