internal import Diagnostics
internal import FleetModel
internal import YAMLSources

/// `container`.
extension ServiceSchema {
  static let container: Field = Field(
    "container", .variants(containers),
    "Image that the node's Podman runs on the host's network, in place of `program`. Not on NixOS.",
    example: "{from: \"postgres:17\"}")

  private static let containers: [ObjectSchema] = [
    [
      Field(
        "build", .scalar(Grammar.sourcePath), required: true,
        "Directory with a Dockerfile, or that file, relative to the fleet's directory. The build sees the files that git tracks.",
        example: "../.."),
      Field(
        "dockerfile", .scalar(Grammar.innerPath), "Path of the Dockerfile in the directory of `build`.",
        default: .described("`Dockerfile` or `Containerfile`"), example: "docker/web.Dockerfile"),
      Field(
        "exclude", .list(.scalar(Grammar.innerPath), minimum: 0),
        "Files and directories that the build does not see, and for which it does not run again.",
        example: "[docs]"),
    ],
    [
      Field(
        "from", .scalar(ContainerGrammar.reference), required: true,
        "Image in a registry. Your machine fetches it, at the digest that images.lock has for it.",
        example: "\"postgres:17\"")
    ],
    [
      Field(
        "archive", .scalar(Grammar.sourcePath), required: true,
        "File of `docker save` or `podman save`, or an OCI directory, relative to the fleet's directory.",
        example: "web.tar")
    ],
  ].map { (own: [Field]) in ObjectSchema(ContainerGrammar.title, own + containerSettings) }

  private static let containerSettings: [Field] = [
    Field(
      "entrypoint", .list(.scalar(Grammar.lines.asArgument), minimum: 1),
      "Program and first arguments, in place of the image's `ENTRYPOINT` and `CMD`. `command` follows them.",
      example: "[/usr/bin/worker]"),
    Field(
      "user", .scalar(ContainerGrammar.user), "User of the image that the container runs as, or a number.",
      default: .described("the image's `USER`"), example: "\"1000:1000\""),
    Field(
      "capabilities", .list(.scalar(Grammar.choice(ContainerGrammar.capabilities)), minimum: 0),
      "Capabilities that it gets besides the few that every container has.", example: "[NET_RAW]"),
    Field(
      "init", .scalar(Grammar.boolean),
      "Whether a small init passes on signals and reaps processes. An image with its own, such as s6, needs `false`.",
      default: .value("true"), example: "false"),
  ]
}

enum ContainerGrammar {
  static let title: String = "a container"

  static let reference: ScalarType = ScalarType("an image such as postgres:17 or ghcr.io/shop/web:1.2") {
    ImageReference($0) != nil
  }

  static let user: ScalarType = ScalarType(
    "a user such as app, 1000 or 1000:1000",
    pattern: "^[A-Za-z0-9_][A-Za-z0-9_.-]*(:[A-Za-z0-9_][A-Za-z0-9_.-]*)?$"
  ) { text in
    let parts: [Substring] = text.split(separator: ":", omittingEmptySubsequences: false)
    return parts.count <= 2
      && parts.allSatisfy { part in
        part.first.map { !".-".contains($0) } == true
          && part.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "_.-".contains($0)) }
      }
  }

  static let capabilities: [String] = """
    AUDIT_CONTROL AUDIT_READ AUDIT_WRITE BLOCK_SUSPEND BPF CHECKPOINT_RESTORE CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER \
    FSETID IPC_LOCK IPC_OWNER KILL LEASE LINUX_IMMUTABLE MAC_ADMIN MAC_OVERRIDE MKNOD NET_ADMIN NET_BIND_SERVICE \
    NET_BROADCAST NET_RAW PERFMON SETFCAP SETGID SETPCAP SETUID SYSLOG SYS_ADMIN SYS_BOOT SYS_CHROOT SYS_MODULE SYS_NICE \
    SYS_PACCT SYS_PTRACE SYS_RAWIO SYS_RESOURCE SYS_TIME SYS_TTY_CONFIG WAKE_ALARM
    """.split(separator: " ").map(String.init)
}

extension ServiceDecoder {
  /// Makes a container service of one that has the key.
  func contain(_ service: inout Service) {
    guard let node = tree["container"], var container = Container(of: service.name.value, node.origin) else {
      return
    }
    container.user = node.text("user")?.value
    container.entryPoint = node.list("entrypoint") { $0 }.map(\.value)
    container.capabilities = node.list("capabilities") { $0 }.map(\.value)
    container.hasInit = node.sourced("init", Grammar.truth)?.value ?? true
    (container.workingDirectory, service.workingDirectory) = (service.workingDirectory?.value, nil)
    service.kind = .container(container)
    // That of Podman, and of the host's copies of its files.
    service.identity = .account(Sourced(.root, node.origin))
    service.packages += Container.packages.map { Sourced($0, node.origin) }
  }
}
