public import Diagnostics
public import FleetModel
internal import Host
internal import YAMLSources

extension ProfileSet {
  /// The directory that `flake` names, as it is opened.
  public var ownFlake: Sourced<String>? {
    fleet[FleetKeys.flake].map { written in
      written.map { $0.hasPrefix("/") ? $0 : directory(of: written) + "/" + $0 }
    }
  }

  /// Says if that directory has no flake. Asking nodes and going back need none, so loading does not look.
  public var ownFlakeReport: Report {
    guard let flake = ownFlake, (try? HostFile.status(flake.value + "/flake.nix")) == nil else {
      return Report()
    }
    return Report(
      Diagnostic(
        OwnSystemRules.noFlake, "\(fleet[FleetKeys.flake]?.value ?? "") is not a directory with a flake.nix",
        at: flake.span,
        help: "set `flake` to the directory of your flake.nix, relative to this file"))
  }
}
