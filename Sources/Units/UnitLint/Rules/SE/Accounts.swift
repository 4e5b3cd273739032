import Diagnostics
import SystemdUnits
import UnitGraphs

/// SE007, SE008, SE018, SE033: users and groups.
enum Accounts {
  static let rules = [missingRule, nobodyRule, dynamicRootRule, powerfulGroupRule]

  static let missing = Rule(
    "SE007", "account-missing", .error,
    finds:
      "A user or group that is missing from /etc/passwd, /etc/group and sysusers.d in the root file system.",
    why: "The service fails with 217/USER or 216/GROUP.",
    example: "[Service]\nUser=nobody-knows\nExecStart=/bin/true",
    instead: "[Service]\nUser=known\nExecStart=/bin/true",
    ignoreWhen: "The user comes from a directory service such as LDAP.")

  static let nobody = Rule(
    "SE008", "user-nobody", .note,
    finds: "User=nobody or Group=nogroup.",
    why: "All services that run as this user can signal each other and write each other's files.",
    example: "[Service]\nUser=nobody\nExecStart=/bin/serverd",
    instead: "[Service]\nDynamicUser=yes\nExecStart=/bin/serverd")

  static let dynamicRoot = Rule(
    "SE018", "dynamic-user-in-vain", .warning,
    finds: "DynamicUser= together with User= set to an existing user or root.",
    why: """
      systemd uses the existing user instead of a dynamic one, so other programs of that user can change the \
      service's files.
      """,
    example: "[Service]\nDynamicUser=yes\nUser=root\nExecStart=/bin/serverd",
    instead: "[Service]\nDynamicUser=yes\nExecStart=/bin/serverd")

  static let powerfulGroup = Rule(
    "SE033", "group-as-good-as-root", .note,
    finds: "A non-root service in a group that gives root access: docker, disk, shadow, lxd, sudo.",
    why: "Anyone who takes over the service takes over the host.",
    example: "[Service]\nUser=app\nSupplementaryGroups=docker\nExecStart=/bin/serverd",
    instead: "[Service]\nUser=app\nExecStart=/bin/serverd",
    ignoreWhen: "The service's purpose is to manage containers or disks.")

  static let missingRule = UnitRule(
    missing,
    .units(having: [.user, .group, .supplementaryGroups]) { item, report in
      guard let accounts = item.context.settings.files.accounts, !item.unit.flag(.dynamicUser, false) else {
        return
      }
      for (key, known) in [(SettingKey.user, accounts.users), (.group, accounts.groups)] {
        guard let index = item.unit.index(of: key) else { continue }
        check(item.unit.settings[index].value, known, index, item, &report)
      }
      for (index, word) in item.words(.supplementaryGroups) {
        check(word, accounts.groups, index, item, &report)
      }
    })

  static let nobodyRule = UnitRule(
    nobody,
    .settings(of: [.user, .group]) { item, report in
      guard item.setting.value == "nobody" || (item.setting.value == "nogroup" && item.setting.key == .group)
      else {
        return
      }
      report.add(
        item.atValue(
          nobody, "all services without a user of their own share '\(item.setting.value)'",
          help: "use DynamicUser=yes, or create a user for this service"))
    })

  static let dynamicRootRule = UnitRule(
    dynamicRoot,
    .units(having: [.dynamicUser]) { item, report in
      guard item.unit.flag(.dynamicUser, false), let index = item.unit.index(of: .user) else { return }
      let user = item.unit.settings[index].value
      let isKnown = item.context.settings.files.accounts?.users.contains(user) == true
      guard user == "root" || user == "0" || isKnown else { return }
      report.add(
        item.finding(
          dynamicRoot, "\(user) already exists on the host, so DynamicUser= creates no user", at: index,
          help: "remove User=, or choose a name that does not exist"))
    })

  static let powerfulGroupRule = UnitRule(
    powerfulGroup,
    .units(having: [.group, .supplementaryGroups]) { item, report in
      guard item.account != .root else { return }
      for (index, word) in item.words(.group) + item.words(.supplementaryGroups)
      where ["docker", "disk", "shadow", "lxd", "incus-admin", "sudo", "wheel", "root", "libvirt", "kmem"]
        .contains(word)
      {
        report.add(
          item.finding(
            powerfulGroup, "members of the group \(word) can gain root", at: index,
            help: "remove the group if the service works without it"))
      }
    })

  private static func check(
    _ name: String, _ known: Set<String>, _ index: Int, _ item: UnitCase, _ report: inout Report
  ) {
    // Any number will do for systemd.
    guard !known.contains(name), !name.utf8.contains(UInt8(ascii: "%")),
      !name.utf8.allSatisfy({ (0x30...0x39).contains($0) })
    else { return }
    report.add(
      item.finding(
        missing, "'\(name)' in \(item.unit.settings[index].name)= does not exist in the root file system",
        at: index,
        help: "add it with a sysusers.d file, or use DynamicUser=yes"))
  }
}
