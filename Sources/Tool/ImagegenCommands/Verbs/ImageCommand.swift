internal import CommandLineKit
internal import DebianInstallation
internal import DiagnosticRendering
internal import Diagnostics
internal import DiskGuard
internal import DiskImages
internal import Encodings
internal import Host

/// `imagegen image`.
enum ImageCommand {
  static let spec = CommandSpec(
    "image", summary: "write a disk image of a Debian node, or an ISO that installs it",
    discussion: """
      --format qcow2 (the default) or raw chooses the kind of image; so does the extension of --to. Add --format json \
      for a result that programs read. The image follows the node's disk layout, boots with BIOS and UEFI, and has \
      the node's network, account and signed release, but no secret, host key or machine ID. Needs no root. Replaces \
      only an image of its own that no machine has used. Prints the commands for Proxmox and libvirt. \
      --format iso writes an installer for a CD or USB stick instead, which wipes the node's disks once.
      """,
    operands: [
      OperandSpec("NODE", .one, help: "node name; use FLEET/NODE if two fleets have a node of that name")
    ],
    options: [
      OptionSpec("to", .one("FILE"), help: "where to write it; default: out/.images/FLEET/NODE.FORMAT"),
      OptionSpec("mirror", .one("URL"), help: "Debian mirror, or file of apt sources"),
      ToolTable.allowKey,
      OptionSpec(
        "installer", .one("FILE"), help: "static imagegen-install binary; default: the one next to imagegen"),
    ] + ISOCommand.options,
    examples: [
      .init("imagegen image web1", "write out/.images/FLEET/web1.qcow2"),
      .init("imagegen image web1 --format raw --to web1.img", "write a raw image to a file of your choice"),
      .init("imagegen image db1 --format iso", "write an ISO that installs any disk layout"),
    ])

  /// The words of `--format` that name an image, and not a way to print.
  static let formats: [String] = ImageFormat.allCases.map(\.rawValue)

  nonisolated(nonsending) static func run(_ session: Session) async throws(CommandFailure) -> ExitStatus {
    let status = StatusLine(isShown: !session.isQuiet && session.format == .text)
    let request: ImageRequest = try request(session, status)
    let (checked, registry) = try request.subject(session.arguments.operands[0], places: session.places)
    guard let subject = checked.value else {
      try session.show(checked.report, sources: registry)
      return .findings
    }
    switch request.format {
    case .iso:
      let wipe = try session.arguments.wipeRequest(expires: ISOCommand.lifetime)
      return try await ISOCommand.run(ISOImage.of(subject, request, wipe), session, registry, status)
    case .qcow2, .raw:
      return try await write(DiskImage.of(subject, request), session, registry, status)
    }
  }

  private static func request(_ session: Session, _ status: StatusLine) throws(CommandFailure) -> ImageRequest
  {
    let arguments = session.arguments
    var request = ImageRequest(profiles: session.profiles, out: session.out, secrets: session.secrets)
    request.file = arguments.value("to")
    request.format = try ImageFormat(
      arguments.values("format").compactMap(ImageFormat.init(rawValue:)).last, for: request.file)
    if request.format != .iso, let option = ISOCommand.options.first(where: { arguments.flag($0.long) }) {
      throw .usage(
        "--\(option.long) has no effect without --format iso",
        help: "add --format iso for an installer; a disk image wipes nothing, and needs no --\(option.long)")
    }
    (request.root, request.installer) = (try arguments.rootOptions(), arguments.value("installer"))
    request.jobs = session.jobs
    let isTalking: Bool = !session.isQuiet && session.format == .text
    request.tell = { if isTalking { Console.say($0 + "\n") } }
    request.progress = { status.show($0) }
    return request
  }

  private nonisolated(nonsending) static func write(
    _ checked: Checked<DiskImage>, _ session: Session, _ registry: SourceRegistry, _ status: StatusLine
  ) async throws(CommandFailure) -> ExitStatus {
    guard let image = checked.value else {
      try session.show(checked.report, sources: registry)
      return .findings
    }
    let written: WrittenImage
    do {
      defer { status.finish() }
      written = try await image.write()
    }
    let disks: [JSONValue] = written.disks.map {
      .object([
        "disk": .string($0.name), "path": .string($0.path), "format": .string(written.format.rawValue),
      ])
    }
    let commands = JSONValue.object([
      "qm": written.proxmox.map { .string($0) }, "virt-install": .string(written.libvirt),
    ])
    var report: Report = checked.report
    report.merge(written.report)
    try session.show(
      report, sources: registry,
      members: [
        .init("images", .array(disks)), .init("hasRelease", .bool(written.hasRelease)),
        .init("commands", commands),
      ])
    for disk in written.disks { session.tell("wrote \(WorkingFolder().shown(disk.path))") }
    if session.format == .text { try Console.print(written.text) }
    return .done
  }
}

extension ParsedArguments {
  /// The word of `--format` that says how to print.
  var printedFormat: String? { values("format").last { !ImageCommand.formats.contains($0) } }
}
