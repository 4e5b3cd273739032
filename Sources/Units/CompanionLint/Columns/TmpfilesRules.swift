internal import Diagnostics
internal import UnitLint

/// TF: tmpfiles.d.
enum TmpfilesRules {
  static let all: [Rule] = [
    invalidLine, invalidColumn, ignoredArgument, missingOwner, misspeltPath, versions.newer, versions.recent,
    missingPath, emptiedDirectory, repeatedPath,
  ]

  static let invalidLine: Rule = Rule(
    "TF001", "invalid-tmpfiles-line", .error,
    finds: "A line of tmpfiles.d with an unknown type or modifier, or without an absolute path.",
    why: "systemd-tmpfiles skips the line, and services that need the path fail.",
    example: "# tmpfiles.d/web.conf\nd run/web 0755 root root",
    instead: "# tmpfiles.d/web.conf\nd /run/web 0755 root root")

  static let invalidColumn: Rule = Rule(
    "TF002", "invalid-tmpfiles-column", .error,
    finds:
      "A mode, owner, age or argument that systemd-tmpfiles cannot read. Often a column before it is missing.",
    why: "systemd-tmpfiles skips the line.",
    example: "# tmpfiles.d/web.conf\nd /run/web root root",
    instead: "# tmpfiles.d/web.conf\nd /run/web - root root")

  static let ignoredArgument: Rule = Rule(
    "TF003", "ignored-tmpfiles-argument", .warning,
    finds: "A seventh column in a line whose type does not take an argument.",
    why: "systemd-tmpfiles ignores it. If it was meant as the age, the directory is never cleaned.",
    example: "# tmpfiles.d/web.conf\nd /var/tmp/web - - - - 1h",
    instead: "# tmpfiles.d/web.conf\nd /var/tmp/web - - - 1h")

  static let missingOwner: Rule = Rule(
    "TF004", "tmpfiles-owner-missing", .error,
    finds:
      "An owner or group that is missing from /etc/passwd, /etc/group and sysusers.d in the root file system.",
    why: "systemd-tmpfiles skips the line. It runs before a directory service such as LDAP can answer.",
    example: "# tmpfiles.d/web.conf\nd /var/lib/web 0750 web web",
    instead: "# tmpfiles.d/web.conf\nd /var/lib/web 0750 web web\n# sysusers.d/web.conf\nu web -",
    ignoreWhen: "A script creates the account before the first boot.")

  static let misspeltPath: Rule = Rule(
    "TF005", "misspelt-writable-path", .warning,
    finds: "A path in ReadWritePaths= that is nearly one that tmpfiles.d creates.",
    why:
      "The service fails with 226/NAMESPACE if the path is missing, and cannot write to the one that exists.",
    example:
      "# tmpfiles.d/web.conf\nd /srv/uploads\n# web.service\n[Service]\nReadWritePaths=/srv/uplaods\nExecStart=/bin/web",
    instead:
      "# tmpfiles.d/web.conf\nd /srv/uploads\n# web.service\n[Service]\nReadWritePaths=/srv/uploads\nExecStart=/bin/web",
    ignoreWhen: "Both paths exist.")

  static let versions: VersionRules = VersionRules(
    ("TF006", "TF007"), "tmpfiles-syntax", thing: "A type, modifier or specifier",
    why: "Older versions skip the line.",
    example: "# tmpfiles.d/web.conf\nd$ /var/lib/web", instead: "# tmpfiles.d/web.conf\nd /var/lib/web")

  static let missingPath: Rule = Rule(
    "TF008", "writable-path-not-created", .warning,
    finds: "A directory below /run or %t in ReadWritePaths= that neither a unit nor tmpfiles.d creates.",
    why: "These directories are empty after each boot, so the service fails with 226/NAMESPACE.",
    example: "# web.service\n[Service]\nProtectSystem=strict\nReadWritePaths=/run/web\nExecStart=/bin/web",
    instead: "# web.service\n[Service]\nProtectSystem=strict\nRuntimeDirectory=web\nExecStart=/bin/web",
    ignoreWhen: "Another package creates the directory before the service starts.")

  static let emptiedDirectory: Rule = Rule(
    "TF009", "lasting-directory-emptied", .warning,
    finds: "The type D for a directory of programs or data, such as one in /opt, /srv or /var/lib.",
    why: "systemd-tmpfiles deletes everything in it at each boot.",
    example: "# tmpfiles.d/web.conf\nD /opt/web 0755 root root",
    instead: "# tmpfiles.d/web.conf\nd /opt/web 0755 root root",
    ignoreWhen: "Nothing in the directory has to survive a boot. Write D! to say so.")

  static let repeatedPath: Rule = Rule(
    "TF010", "tmpfiles-path-twice", .error,
    finds: "Two lines of one file that create the same path in different ways.",
    why: "systemd-tmpfiles ignores the second line.",
    example: "# tmpfiles.d/web.conf\nd /run/web 0755\nd /run/web 0750",
    instead: "# tmpfiles.d/web.conf\nd /run/web 0750")
}
