import SystemdUnits
import UnitGraphs

/// Tells what a rename has left behind, such as `check.service` for `link-check.service`, from the daemon of another
/// package beside its helper, such as `nginx.service` beside `nginx-reload.service`.
enum ShortenedNames {
  /// A repository with more units is a collection of many projects.
  private static let mostNames: Int = 512

  /// The one unit of the project whose name is this unknown one with more words, or with an `@`.
  static func whole(_ name: UnitName, _ item: SettingCase) -> String? {
    let context: LintContext = item.context
    // The names of mounts and slices are paths, and so begin with those of others.
    guard [.service, .socket, .target, .timer, .path].contains(name.type), !item.unit.isGenerated,
      !foreign.contains(name.prefix), !NetworkOrder.gone.contains(name.description),
      context.set.index(providing: name) == nil,
      !context.stock.isInProject(name)
    else { return nil }
    var found = Set(candidates(for: name, context).filter { isShortened(name, from: $0) })
    // A unit does not mean itself, although the units of a project often share their first word.
    found.remove(item.unit.name.template ?? item.unit.name)
    guard found.count == 1, let whole = found.first, !context.stock.has(whole) else { return nil }
    if let index = context.set.index(of: whole.description) {
      let unit: LoadedUnit = context.set.units[index]
      guard unit.hasFile, !unit.settings.contains(where: { refers($0, to: name) }) else { return nil }
    }
    guard whole.isTemplate else { return whole.description }
    // Whoever names an instance as well knows that there are both.
    if item.names.contains(where: { $0.hasPrefix(whole.prefix + "@") }) { return nil }
    return whole.instantiated(name.instance ?? "INSTANCE")?.description
  }

  private static func candidates(for name: UnitName, _ context: LintContext) -> [UnitName] {
    let stem: String = name.prefix
    let template: String = "\(stem)@.\(name.type.rawValue)"
    if context.set.index(of: template) != nil || context.stock.isInProject(template) {
      return [template].compactMap { UnitName($0) }
    }
    // The units of an installed system are of many projects. One word says too little about another directory.
    guard !context.settings.isInstalled, !context.stock.isJoined else { return [] }
    let all: Set<String> = context.stock.projectUnits
    let elsewhere: Set<String> = words(of: name).count > 1 && all.count <= mostNames ? all : []
    let end: String = (name.template ?? name).description
    let isNear: (String) -> Bool = { $0.hasPrefix(stem) || $0.hasSuffix(end) }
    let own: [String] = context.ownNames[name.type, default: []].filter(isNear)
    return (own + Array(elsewhere.filter(isNear))).compactMap { UnitName($0) }
  }

  private static func isShortened(_ name: UnitName, from other: UnitName) -> Bool {
    guard name.type == other.type, !other.isInstance else { return false }
    let (short, long): ([Substring], [Substring]) = (words(of: name), words(of: other))
    if short == long { return other.isTemplate && name.instance == nil }
    guard name.isInstance == other.isTemplate,
      long.starts(with: short) || long.reversed().starts(with: short.reversed())
    else { return false }
    return chores.isDisjoint(with: Set(long).subtracting(short))
  }

  private static func words(of name: UnitName) -> [Substring] { name.prefix.split { $0 == "-" || $0 == "_" } }

  /// Whether a line takes the name for that of another unit.
  private static func refers(_ setting: UnitSetting, to name: UnitName) -> Bool {
    let words: [String] = setting.value.split { " \t\"';".contains($0) }.map { String($0) }
    if name.isInstance { return words.contains { $0.hasPrefix(name.prefix + "@") } }
    return words.contains(name.description)
      || setting.value.contains("systemctl") && words.contains(name.prefix)
  }

  /// What helpers do for the daemon that they are named after.
  private static let chores: Set<Substring> = [
    "backup", "cleanup", "config", "configure", "dump", "exporter", "healthcheck", "init", "monitor", "prune",
    "reload", "restart", "setup", "update", "wait", "watchdog", "watcher",
  ]

  /// Units of widespread packages.
  private static let foreign: Set<String> = MisnamedUnits.daemons.union([
    "NetworkManager", "apparmor", "auditd", "bluetooth", "caddy", "chrony", "cloud-init", "cron", "cups",
    "dbus",
    "dhcpcd", "display-manager", "etcd", "hostapd", "ip6tables", "iptables", "iscsi", "kubelet", "libvirtd",
    "network", "networking", "nfs", "nftables", "ntp", "ntpd", "openvpn", "pipewire", "podman", "postgresql",
    "prometheus", "pulseaudio", "snapd", "syslog", "tailscaled", "tor", "udev", "ufw", "wpa_supplicant",
    "zfs",
  ])
}
