internal import Diagnostics
internal import UnitLint

/// SU: sysusers.d.
enum SysusersRules {
  static let all: [Rule] = [
    invalidLine, invalidColumn, surplusColumn, misspeltAccount, versions.newer, versions.recent,
    repeatedAccount,
  ]

  static let invalidLine: Rule = Rule(
    "SU001", "invalid-sysusers-line", .error,
    finds: "A line of sysusers.d with an unknown type, or without a column that its type needs.",
    why: "systemd-sysusers does not create the account, and services that run as it fail with 217/USER.",
    example: "# sysusers.d/web.conf\nuser web -", instead: "# sysusers.d/web.conf\nu web -")

  static let invalidColumn: Rule = Rule(
    "SU002", "invalid-sysusers-column", .error,
    finds: "A name, ID, description, home directory or shell that systemd-sysusers does not take.",
    why: "systemd-sysusers does not create the account.",
    example: "# sysusers.d/web.conf\nu web - Web server",
    instead: "# sysusers.d/web.conf\nu web - \"Web server\"")

  static let surplusColumn: Rule = Rule(
    "SU003", "surplus-sysusers-column", .error,
    finds: "A column that the line's type does not take, such as a description of a group.",
    why: "systemd-sysusers refuses the line.",
    example: "# sysusers.d/web.conf\ng web - \"Web server\"", instead: "# sysusers.d/web.conf\ng web -")

  static let misspeltAccount: Rule = Rule(
    "SU004", "misspelt-account", .warning,
    finds:
      "A name in User=, Group=, SupplementaryGroups= or tmpfiles.d that is nearly one that sysusers.d creates.",
    why:
      "Unless another package creates it, the service fails with 217/USER, or systemd-tmpfiles skips the line.",
    example:
      "# sysusers.d/web.conf\nu web-cache -\n# web.service\n[Service]\nUser=web_cache\nExecStart=/bin/web",
    instead:
      "# sysusers.d/web.conf\nu web-cache -\n# web.service\n[Service]\nUser=web-cache\nExecStart=/bin/web",
    ignoreWhen: "Both accounts exist.")

  static let versions: VersionRules = VersionRules(
    ("SU005", "SU006"), "sysusers-syntax", thing: "A type or specifier",
    why: "Older versions refuse the line.",
    example: "# sysusers.d/web.conf\nu! web -", instead: "# sysusers.d/web.conf\nu web -")

  static let repeatedAccount: Rule = Rule(
    "SU007", "account-twice", .error,
    finds: "Two different lines for one user or group, in one file or in one directory sysusers.d.",
    why: "systemd-sysusers ignores the second line, with its ID, home directory and shell.",
    example: "# sysusers.d/base.conf\nu web 80\n# sysusers.d/web.conf\nu web - \"Web server\"",
    instead: "# sysusers.d/web.conf\nu web 80 \"Web server\"",
    ignoreWhen:
      "The first line is meant to take the place of the second, or the files are for different machines.")
}
