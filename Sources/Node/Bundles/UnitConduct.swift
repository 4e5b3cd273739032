extension BundleManifest.Unit {
  /// What a change means for a unit.
  public enum Role: String, Sendable {
    /// It keeps running, and restarts.
    case daemon
    /// A one-shot service: it runs once more, before what is ordered after it.
    case job
    /// A step of the first boot: it reads its files anew whenever it runs.
    case step
    /// It reloads: a stopped firewall would let everyone in.
    case firewall
    /// It stays active, and starts a job that is not enabled itself.
    case timer
    /// It holds a port of a daemon, and stays active while that restarts.
    case socket
  }

  /// What the generator knows of a unit, so that nobody has to guess it from the unit's text.
  public struct Conduct: Hashable, Sendable {
    public var role: Role
    /// Its files, programs and secrets. A path that ends with a slash stands for all that the release has below it.
    public var reads: [String] = []
    /// Those of its files that it reads again on a reload; `nil` if it cannot reload.
    public var reloads: [String]?
    /// Unit files of the release with which systemd restarts it.
    public var requires: [String] = []
    /// Unit files of the release that it is ordered after.
    public var after: [String] = []
    /// How long systemd lets it start and stop, up to `longestWait`.
    public var startSeconds = 0
    public var stopSeconds = 0
    /// After how many exits a release on trial is given up; `nil` for the installer's own limit.
    public var attempts: Int?

    /// A day, in seconds.
    public static let longestWait = 86_400

    public init(_ role: Role) { self.role = role }
  }

  /// The drop-in of an existing unit, relative to the directory of units.
  public static func dropIn(of unit: String) -> String { unit + ".d/imagegen.conf" }

  /// The last step of every boot. It only says how the cluster was then.
  public static let clusterHealth = "cluster-health-check.service"
  /// The name, up to its `@`, of the template whose instances start a service when its mounts are back.
  public static let mountWatchStem: String = "imagegen-mounts"
  /// Rolls an unconfirmed release back when its time is up, and then ends.
  public static let confirmationCountdown: String = "imagegen-unconfirmed.service"
  /// Gives root its password at the console.
  public static let consolePassword = "imagegen-console-password.service"
  /// The unit that loads the node's firewall, and the file that it loads.
  public static let firewall = "imagegen-firewall.service"
  public static let firewallRules = "etc/imagegen/firewall.nft"
  public static let firewallProgram: String = "/usr/sbin/nft"

  /// Its role. Manifests of imagegen 0.1.0 state none, but steps and the firewall have fixed names in them.
  public var role: Role {
    if let conduct { return conduct.role }
    if name == Self.firewall { return .firewall }
    return Self.isStep(named: name) ? .step : .daemon
  }

  /// Returns whether a unit has the name of a first-boot step.
  public static func isStep(named name: String) -> Bool {
    name == clusterHealth || name.hasSuffix("-cluster-join.service")
      || name.hasSuffix("-initial-setup.service")
  }

  /// The names that it runs under: its own, or those of a template's instances.
  public var startedNames: [String] {
    guard !instances.isEmpty, let at = name.utf8.firstIndex(of: UInt8(ascii: "@")) else { return [name] }
    let (head, tail) = (name[...at], name[name.utf8.index(after: at)...])
    return instances.map { "\(head)\($0)\(tail)" }
  }
}
