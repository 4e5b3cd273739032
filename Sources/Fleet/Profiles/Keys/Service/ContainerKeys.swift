internal import FleetModel

/// The keys of a service's `container`.
enum ContainerKeys {
  static let variants: [ObjectSchema] = [
    ObjectSchema(title, keys: [build, dockerfile, exclude, publicFiles] + sharedKeys),
    ObjectSchema(title, keys: [from] + sharedKeys),
    ObjectSchema(title, keys: [archive] + sharedKeys),
  ]

  /// What messages call each of the variants.
  static let title: String = "a container"

  private static let sharedKeys: [any KeyDeclaration] = [entrypoint, user, capabilities, `init`]

  static let build: Key<String> = .init(
    "build", type: Grammar.sourcePath, isRequired: true,
    summary: """
      Directory with a Dockerfile, or that file, relative to the fleet's directory. The build sees the \
      files that git tracks.
      """,
    example: "../..")

  static let dockerfile: Key<String> = .init(
    "dockerfile", type: Grammar.innerPath, summary: "Path of the Dockerfile in the directory of `build`.",
    defaultDescription: "`Dockerfile` or `Containerfile`", example: "docker/web.Dockerfile")

  static let exclude: ListKey<String> = .init(
    "exclude", of: Grammar.innerPath,
    summary: "Files and directories that the build does not see, and for which it does not run again.",
    example: "[docs]")

  static let publicFiles: ListKey<String> = ProgramKeys.publicFiles

  static let from: Key<String> = .init(
    "from", type: imageReference, isRequired: true,
    summary: "Image in a registry. Your machine fetches it, at the digest that images.lock has for it.",
    example: "\"postgres:17\"")

  static let archive: Key<String> = .init(
    "archive", type: Grammar.sourcePath, isRequired: true,
    summary:
      "File of `docker save` or `podman save`, or an OCI directory, relative to the fleet's directory.",
    example: "web.tar")

  static let entrypoint: ListKey<String> = .init(
    "entrypoint", of: Grammar.lines.asArgument, minimum: 1,
    summary:
      "Program and first arguments, in place of the image's `ENTRYPOINT` and `CMD`. `command` follows them.",
    example: "[/usr/bin/worker]")

  static let user: Key<String> = .init(
    "user", type: imageUser, summary: "User of the image that the container runs as, or a number.",
    defaultDescription: "the image's `USER`", example: "\"1000:1000\"")

  static let capabilities: ListKey<String> = .init(
    "capabilities", of: Grammar.choice(capabilityNames),
    summary: "Capabilities that it gets besides the few that every container has.", example: "[NET_RAW]")

  static let `init`: DefaultedKey<Bool> = .init(
    "init", type: Grammar.boolean,
    summary: """
      Whether a small init passes on signals and reaps processes. An image with its own, such as s6, needs \
      `false`.
      """,
    default: "true", example: "false")

  private static let imageReference: ScalarType = .init(
    "an image such as postgres:17 or ghcr.io/shop/web:1.2"
  ) {
    ImageReference($0) != nil
  }

  private static let imageUser: ScalarType = .init(
    "a user such as app, 1000 or 1000:1000",
    pattern: "^[A-Za-z0-9_][A-Za-z0-9_.-]*(:[A-Za-z0-9_][A-Za-z0-9_.-]*)?$"
  ) { text in
    let parts = text.split(separator: ":", omittingEmptySubsequences: false)
    return parts.count <= 2
      && parts.allSatisfy { part in
        part.first.map { !".-".contains($0) } == true
          && part.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "_.-".contains($0)) }
      }
  }

  private static let capabilityNames: [String] = """
    AUDIT_CONTROL AUDIT_READ AUDIT_WRITE BLOCK_SUSPEND BPF CHECKPOINT_RESTORE CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER \
    FSETID IPC_LOCK IPC_OWNER KILL LEASE LINUX_IMMUTABLE MAC_ADMIN MAC_OVERRIDE MKNOD NET_ADMIN NET_BIND_SERVICE \
    NET_BROADCAST NET_RAW PERFMON SETFCAP SETGID SETPCAP SETUID SYSLOG SYS_ADMIN SYS_BOOT SYS_CHROOT SYS_MODULE SYS_NICE \
    SYS_PACCT SYS_PTRACE SYS_RAWIO SYS_RESOURCE SYS_TIME SYS_TTY_CONFIG WAKE_ALARM
    """.split(separator: " ").map(String.init)
}
