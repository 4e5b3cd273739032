public import Diagnostics
public import FleetModel
internal import Host
internal import YAMLSources

/// `flake`: the keys that such a fleet reads. They say how to reach and check a machine, and not what it is.
enum OwnFlakeKeys {
  static let fleet = KeySelection(
    "fleet.schema", "fleet.name", "fleet.domain", "fleet.imagegen", "uses", "flake", "rollout", "groups",
    "networks.*.cidr", "networks.*.site", "networks.*.managed")
  static let node = KeySelection(
    "services", "configuration", "hostname", "addresses", "parameters", "access.ssh", "access.port",
    "access.jump", "access.user")
  static let service = KeySelection(
    "service", "existing-unit", "description", "parameters", "ports.*.tcp", "ports.*.udp", "ports.*.network",
    "health", "tasks", "posture", "start.timeout", "start.stop-timeout")

  /// The tree without its other keys, each of which is a finding.
  @discardableResult
  static func keep(_ keys: KeySelection, of tree: YAMLNode, _ report: inout Report) -> YAMLNode {
    let (kept, others) = keys.split(tree)
    for key in others {
      report.add(
        Diagnostic(
          IntentRules.idleKey, "\(key.path) has no effect in a fleet with `flake`", at: key.span,
          help: "remove it: your flake alone says what the nodes run"))
    }
    return kept
  }
}

extension ProfileSet {
  /// The directory that `flake` names, as it is opened.
  public var ownFlake: Sourced<String>? {
    fleet.text("flake").map { written in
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
        OwnSystemRules.noFlake, "\(fleet["flake"]?.scalarText ?? "") is not a directory with a flake.nix",
        at: flake.span,
        help: "set `flake` to the directory of your flake.nix, relative to this file"))
  }
}
