internal import Encodings

extension BundleManifest {
  /// What a release does to the node's distribution, besides bringing files.
  public struct HostChanges: Sendable {
    /// Installed with apt before the release is staged. They stay when it goes.
    public var packages: [String] = []
    /// Installed packages that apt may remove for those.
    public var removable: [String] = []
    /// Units of the distribution that must not run. The release has an empty unit file for each, which masks it.
    public var masks: [String] = []
    /// Paths of the files that the node makes from a `FileRecipe`.
    public var madeFiles: [String] = []
    /// Of those among them that have `keep`, in order of path.
    public var keptLines: [KeptLines] = []
    /// The state directories of existing units and containers, which drop-ins, tmpfiles.d or scripts create.
    public var states: [State] = []
    /// Paths of the files that stand for one-way tasks. The task has run whenever its file has changed.
    public var oneWayTasks: [String] = []
    public var restorable: [RestorableData] = []
    /// The mount points of the disks that outlive an installation, if the release has a restore task.
    public var keptMounts: [String] = []
    public var logins: [Login] = []
    /// Paths of the scripts that run containers. Each unpacks the image beside it.
    public var containers: [String] = []
    /// Existing units that Podman's generator makes of the release's own Quadlets.
    public var quadletUnits: [String] = []

    /// The package for each program that imagegen itself may need. It is installed only where the program is missing.
    public static let tools: [String: String] = ["curl": "curl", "nft": "nftables", "sudo": "sudo"]

    /// Files that the system reads, and the units that stand for their reload.
    public static let kernelSettings: String = "etc/sysctl.d/60-imagegen.conf"
    public static let kernelUnit: String = "systemd-sysctl.service"
    public static let sshSettings: String = "etc/ssh/sshd_config.d/00-imagegen.conf"
    public static let sshUnit: String = "ssh.service"
    /// Has a file of keys for each user, which `sshSettings` names.
    public static let keyDirectory: String = "/etc/ssh/imagegen-keys"
    /// Lets the admins become root.
    public static let sudoSettings: String = "etc/sudoers.d/imagegen-admins"
    /// The files that leave the upgrades of services to a rollout.
    public static let upgradeHolds: [String] = [
      "etc/apt/apt.conf.d/52imagegen", unitHolds, "etc/needrestart/conf.d/imagegen.conf",
    ]
    /// The one of them that the node writes, for the packages of existing units.
    public static let unitHolds: String = "etc/apt/apt.conf.d/52imagegen-units"
    /// Has a file for each task that runs before a rollout.
    public static let taskStamps: String = "etc/imagegen/tasks"
    /// Has a file for each scheduled task, with the time of its last good run.
    public static let goodRuns: String = "var/lib/imagegen/good-runs"

    public init() {}

    /// Whether the package of an existing unit is kept from unattended-upgrades. A restart of sshd interrupts nobody, and its
    /// security updates should not wait.
    public static func awaitsUpgrade(_ unit: String) -> Bool { unit != sshUnit }

    /// The line of apt.conf(5) that keeps unattended-upgrades from a package.
    public static func exemption(of package: String) -> String {
      let pattern: [UInt8] = package.utf8.flatMap { byte -> [UInt8] in
        byte == 43 || byte == 46 ? [91, byte, 93] : [byte]
      }
      return "Unattended-Upgrade::Package-Blacklist:: \"\(String(decoding: pattern, as: UTF8.self))$\";"
    }

    /// `nil` if it is empty, so that such a manifest is the same as before there were any.
    var json: JSONValue? {
      let list = { (texts: [String]) -> JSONValue? in .strings(ifAny: texts.sorted()) }
      let value: JSONValue = .object([
        "packages": list(packages), "masks": list(masks), "made": list(madeFiles),
        "states": states.isEmpty ? nil : .array(states.map { .strings([$0.path, $0.unit, $0.user ?? ""]) }),
        "one_way": list(oneWayTasks), "kept": keptLines.isEmpty ? nil : .array(keptLines.map { $0.json }),
        "removable": list(removable), "containers": list(containers), "quadlets": list(quadletUnits),
        "restore": restorable.isEmpty ? nil : .array(restorable.map { $0.json }),
        "kept_mounts": list(keptMounts),
        "logins": logins.isEmpty ? nil : .array(logins.map { .strings([$0.user, $0.key, $0.label]) }),
      ])
      return value.members?.isEmpty == true ? nil : value
    }

    init(_ row: ManifestObject) throws(BundleError) {
      let list = { (key: String) throws(BundleError) -> [String] in
        row.value[key] == nil ? [] : try row.texts(key)
      }
      (packages, masks) = (try list("packages"), try list("masks"))
      (madeFiles, oneWayTasks) = (try list("made"), try list("one_way"))
      keptLines = (row.value["kept"]?.elements ?? []).map { KeptLines($0) }
      guard keptLines.allSatisfy({ [madeFiles] in madeFiles.contains($0.path) }) else { throw .field("kept") }
      for state in row.value["states"]?.elements ?? [] {
        let parts: [String] = (state.elements ?? []).compactMap { $0.text }
        guard parts.count == 3, BundleManifest.isPath(parts[0]) else { throw .field("states") }
        states.append(State(path: parts[0], unit: parts[1], user: parts[2].isEmpty ? nil : parts[2]))
      }
      for data in row.value["restore"]?.elements ?? [] { restorable.append(try RestorableData(data)) }
      keptMounts = try list("kept_mounts")
      removable = try list("removable")
      (containers, quadletUnits) = (try list("containers"), try list("quadlets"))
      guard containers.allSatisfy({ BundleManifest.isPath($0) }) else { throw .field("containers") }
      for login in row.value["logins"]?.elements ?? [] {
        let parts: [String] = (login.elements ?? []).compactMap { $0.text }
        guard parts.count == 3, !parts[1].isEmpty else { throw .field("logins") }
        logins.append(Login(user: parts[0], key: parts[1], label: parts[2]))
      }
    }
  }

  /// A state directory of an existing unit.
  public struct State: Sendable {
    public let path: String
    public let unit: String
    /// `nil` for the unit's own.
    public let user: String?

    public init(path: String, unit: String, user: String?) {
      (self.path, self.unit, self.user) = (path, unit, user)
    }
  }

  /// A key that may log in.
  public struct Login: Sendable {
    public let user: String
    /// Its Base64, as in authorized_keys.
    public let key: String
    /// Its fingerprint and comment, for people.
    public let label: String

    public init(user: String, key: String, label: String) {
      (self.user, self.key, self.label) = (user, key, label)
    }
  }

  /// The logins that another release lacks.
  public func logins(notIn other: BundleManifest?) -> [Login] {
    host.logins.filter { login in
      !(other?.host.logins ?? []).contains { $0.user == login.user && $0.key == login.key }
    }
  }
}
