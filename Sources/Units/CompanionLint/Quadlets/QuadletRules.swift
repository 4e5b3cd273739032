internal import Diagnostics

/// QD: Podman's Quadlets.
enum QuadletRules {
  static let all: [Rule] = [
    unknownKey, unknownSection, missingKey, missingQuadlet, droppedWord, serviceUser, invalidValue,
    unreadableLine, sameName, privateLabel,
  ]

  /// Those for which the generator does not write the service.
  static let refusals: [Rule] = [unknownKey, missingKey, missingQuadlet, invalidValue, unreadableLine]

  private static let refused: String =
    "Podman's generator does not write the service, and systemctl says that the unit is not found."

  static let unknownKey: Rule = Rule(
    "QD001", "unknown-quadlet-key", .error,
    finds: "A key that Podman \(QuadletTable.version) does not have in this section of a Quadlet.",
    why: refused,
    example: "# web.container\n[Container]\nImage=registry.example/web\nPublishPorts=80:80",
    instead: "# web.container\n[Container]\nImage=registry.example/web\nPublishPort=80:80",
    ignoreWhen: "A later Podman has the key.")

  static let unknownSection: Rule = Rule(
    "QD002", "unknown-quadlet-section", .error,
    finds: "A section that neither Podman nor systemd reads in this type of Quadlet.",
    why: "The generator copies it into the service, and systemd ignores all of its settings.",
    example: "# web.container\n[Container]\nImage=registry.example/web\n[Instal]\nWantedBy=multi-user.target",
    instead: "# web.container\n[Container]\nImage=registry.example/web\n[Install]\nWantedBy=multi-user.target"
  )

  static let missingKey: Rule = Rule(
    "QD003", "quadlet-key-missing", .error,
    finds: "A Quadlet without Image= or another key that it needs, or with two keys that exclude each other.",
    why: refused,
    example: "# web.container\n[Container]\nPublishPort=80:80",
    instead: "# web.container\n[Container]\nImage=registry.example/web\nPublishPort=80:80",
    ignoreWhen: "A drop-in in another directory has the key.")

  static let missingQuadlet: Rule = Rule(
    "QD004", "quadlet-missing", .error,
    finds: "The name of a .network, .volume, .pod or other Quadlet that is not among the files.",
    why: refused,
    example: "# web.container\n[Container]\nImage=registry.example/web\nNetwork=front.network",
    instead:
      "# web.container\n[Container]\nImage=registry.example/web\nNetwork=front.network\n# front.network\n[Network]",
    ignoreWhen: "Another project installs that Quadlet.")

  static let droppedWord: Rule = Rule(
    "QD005", "variable-as-podman-word", .warning,
    finds:
      "A value that starts a word of the generated command with `$`, and is not a variable of the service.",
    why:
      "systemd takes the whole word for the name of a variable and drops it. podman then takes the next word in its place.",
    example: "# web.container\n[Container]\nImage=registry.example/web\nVolume=$HOME/data:/data",
    instead: "# web.container\n[Container]\nImage=registry.example/web\nVolume=%h/data:/data",
    ignoreWhen: "The service manager's own environment has the variable.")

  static let serviceUser: Rule = Rule(
    "QD006", "user-in-quadlet-service", .warning,
    finds: "User=, Group= or DynamicUser= in [Service] of a Quadlet.",
    why: "Podman does not support it: rootless podman needs the user's own service manager.",
    example: "# web.container\n[Container]\nImage=registry.example/web\n[Service]\nUser=web",
    instead: "# web.container\n[Container]\nImage=registry.example/web\nUser=web")

  static let invalidValue: Rule = Rule(
    "QD007", "invalid-quadlet-value", .error,
    finds: "A value that the generator refuses, such as Type=simple, or Pod= without `.pod`.", why: refused,
    example: "# web.container\n[Container]\nImage=registry.example/web\n[Service]\nType=simple",
    instead: "# web.container\n[Container]\nImage=registry.example/web\n[Service]\nType=notify")

  static let unreadableLine: Rule = Rule(
    "QD008", "unreadable-quadlet-line", .error,
    finds: "A line that is not a section header, a comment or a setting in a section; a byte order mark.",
    why: "Podman's generator does not write this service, nor that of any other Quadlet in its directory.",
    example: "# web.container\n[Container]\nImage=registry.example/web\nExec=serve\n  --port 80",
    instead: "# web.container\n[Container]\nImage=registry.example/web\nExec=serve \\\n  --port 80")

  private static func pair(_ first: String, _ second: String) -> String {
    "# web.container\n[Container]\nImage=registry.example/web\n\(first)\n"
      + "# worker.container\n[Container]\nImage=registry.example/web\n\(second)"
  }

  static let sameName: Rule = Rule(
    "QD009", "container-name-twice", .warning,
    finds: "Two Quadlets in one directory with the same ContainerName=.",
    why: "Each service runs podman with --replace, and so removes the container of the other.",
    example: pair("ContainerName=web", "ContainerName=web"),
    instead: pair("ContainerName=web", "ContainerName=worker"),
    ignoreWhen: "The two never run on one machine. If they are alternatives, say so with Conflicts=.")

  static let privateLabel: Rule = Rule(
    "QD010", "private-label-on-shared-volume", .warning,
    finds: "The option Z on a directory or volume that a container of another pod mounts too.",
    why:
      "With SELinux, Z gives the files a label for this container alone, and the other one loses its access.",
    example: pair("Volume=/srv/web:/data:Z", "Volume=/srv/web:/data:Z"),
    instead: pair("Volume=/srv/web:/data:z", "Volume=/srv/web:/data:z"),
    ignoreWhen: "The two never run at the same time, or the host does not use SELinux.")
}
