public import Encodings

/// What happens to a host when imagegen leaves it: `imagegen-install remove --dry-run --json`, and the same for `eject`.
public struct DeparturePlan: Hashable, Sendable {
  /// How it leaves. Each is a verb of the installer and of the tool.
  public enum Kind: String, Sendable {
    /// With its services.
    case remove
    /// Without them: they go on with plain files.
    case eject
  }

  /// Is on a host from the first change of a departure to its last, and begins with the kind.
  public static let marker: String = "etc/imagegen/leaving"
  /// The name of a file in /var/lib/imagegen. While it exists, the cluster services of a former member do not start: without
  /// their data they might form a second cluster.
  public static let retirementMarker: String = "removed"

  /// Where `remove` leaves the release's files that were edited by hand, each below its path.
  public static let editFolder: String = "var/backups/imagegen-edits"

  /// Units that stop for good.
  public var stops: [String] = []
  public var restarts: [String] = []
  /// Those of `stops` whose containers keep running.
  public var containerHosts: [String] = []
  /// The host's former files that return; absolute, like all paths here.
  public var returning: [String] = []
  /// Files of the release that were edited by hand.
  public var edits: [String] = []
  /// Logins that end, each as `USER: FINGERPRINT COMMENT`.
  public var logins: [String] = []
  /// Rules of the firewall that end, as nft has them.
  public var firewall: [String] = []
  /// Directories with data, which stay.
  public var data: [String] = []
  public var packages: [String] = []
  /// Secrets that no release has brought, and that stay.
  public var secrets: [String] = []
  /// Kernel settings that keep their values until the next boot.
  public var settings: [String] = []
  /// Whether unattended-upgrades and needrestart may now upgrade and restart the services.
  public var endsUpgradeHolds: Bool = false

  public init() {}

  public var json: JSONValue {
    .object([
      "stops": .strings(stops), "restarts": .strings(restarts), "returningFiles": .strings(returning),
      "endingLogins": .strings(logins), "endingFirewallRules": .strings(firewall),
      "stayingData": .strings(data), "stayingPackages": .strings(packages),
      "stayingSecrets": .strings(secrets), "stayingSettings": .strings(settings),
      "containerHosts": .strings(ifAny: containerHosts),
      "endsUpgradeHolds": .bool(endsUpgradeHolds), "editedFiles": .strings(edits),
    ])
  }

  /// `nil` for what is not such a plan.
  public init?(_ json: JSONValue) {
    guard json["stops"]?.elements != nil else { return nil }
    (stops, restarts, returning) = (json.texts("stops"), json.texts("restarts"), json.texts("returningFiles"))
    containerHosts = json.texts("containerHosts")
    (logins, firewall) = (json.texts("endingLogins"), json.texts("endingFirewallRules"))
    (data, packages) = (json.texts("stayingData"), json.texts("stayingPackages"))
    (secrets, settings) = (json.texts("stayingSecrets"), json.texts("stayingSettings"))
    (endsUpgradeHolds, edits) = (json["endsUpgradeHolds"] == .bool(true), json.texts("editedFiles"))
  }

  /// A line for each thing that happens, to follow the node's name.
  public var lines: [String] {
    let list = { (before: String, names: [String], after: String) -> [String] in
      names.isEmpty ? [] : [before + names.joined(separator: ", ") + after]
    }
    var lines: [String] = list("stops ", stops, "") + list("restarts ", restarts, "")
    lines += list("leaves the containers of ", containerHosts, " running")
    lines += returning.map { "gets back its own " + $0 }
    lines += edits.map { "keeps the edited \($0) as /\(Self.editFolder)\($0)" }
    lines += logins.map { "ends the login of " + $0 }
    lines += firewall.map { "ends the firewall rule: " + $0 }
    if endsUpgradeHolds { lines.append("no longer keeps automatic upgrades away from the services") }
    lines += list("keeps the data in ", data, "")
    lines += list("keeps the packages ", packages, "")
    lines += list("keeps the secrets that no release has brought: ", secrets, "")
    return lines + list("keeps the values of ", settings, " until the next boot")
  }
}
