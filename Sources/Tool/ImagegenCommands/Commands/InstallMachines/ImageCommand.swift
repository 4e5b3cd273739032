internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import DiskImages
internal import Encodings
internal import Host

/// `imagegen image` writes a disk image of a node, or has `ISOMode` write an installer.
struct ImageCommand: Command {
  private enum Options {
    static let to: OptionSpec = .init(
      "to", .one("FILE"), help: "where to write it; default: out/.images/FLEET/NODE.FORMAT")
  }

  static let spec: CommandSpec = .init(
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
      Options.to, .mirror, .allowKey, .installer,
    ] + ISOMode.specs,
    examples: [
      .init("imagegen image web1", "write out/.images/FLEET/web1.qcow2"),
      .init("imagegen image web1 --format raw --to web1.img", "write a raw image to a file of your choice"),
      .init("imagegen image db1 --format iso", "write an ISO that installs any disk layout"),
    ])

  static let scope: CommandScope = .outside
  static let commonOptions: CommonOptions = .all
  /// The values of `--format` that name a kind of image, and not a way to print.
  static let formats: [String] = ImageFormat.allCases.map(\.rawValue)

  private let nodeName: String
  private let outputPath: String?
  private let format: ImageFormat
  private let installerPath: String?
  private let system: SystemOptions
  private let iso: ISOMode

  init(_ arguments: ParsedArguments, in session: Session) throws {
    nodeName = arguments.operands[0]
    outputPath = arguments.value(of: Options.to)
    format = try ImageFormat(
      arguments.values(of: .format).compactMap(ImageFormat.init(rawValue:)).last, for: outputPath)
    if format != .iso, let option = arguments.firstGiven(of: ISOMode.specs) {
      throw CommandFailure.usage(
        "\(option.spelling) has no effect without --format iso",
        help: "add --format iso for an installer; a disk image wipes nothing, and needs no \(option.spelling)"
      )
    }
    installerPath = arguments.value(of: .installer)
    system = SystemOptions(arguments)
    iso = ISOMode(arguments)
  }

  nonisolated(nonsending) func run(in session: Session) async throws -> ExitStatus {
    let statusLine = StatusLine(isShown: !session.isQuiet && session.format == .text)
    let request = try makeRequest(in: session, statusLine: statusLine)
    let (checked, sources) = try request.subject(nodeName, places: session.places)
    guard let subject = checked.value else {
      try session.show(checked.report, sources: sources)
      return .findings
    }
    switch format {
    case .iso:
      let wipe = try iso.wipe.makeRequest()
      return try await iso.write(
        ISOImage.of(subject, request, wipe), sources: sources, statusLine: statusLine, in: session)
    case .qcow2, .raw:
      return try await write(
        DiskImage.of(subject, request), sources: sources, statusLine: statusLine, in: session)
    }
  }

  /// Returns the options as a request for an image, which reports its progress on the status line.
  private func makeRequest(in session: Session, statusLine: StatusLine) throws -> ImageRequest {
    var request = ImageRequest(profiles: session.profiles, out: session.out, secrets: session.secrets)
    request.file = outputPath
    request.format = format
    request.root = try system.loadRootOptions()
    request.installer = installerPath
    request.jobs = session.jobs
    request.tell = { session.tell($0) }
    request.progress = { statusLine.show($0) }
    return request
  }

  /// Writes a disk image unless its checks have failed, and prints the result.
  private nonisolated(nonsending) func write(
    _ checked: Checked<DiskImage>, sources: SourceRegistry, statusLine: StatusLine, in session: Session
  ) async throws -> ExitStatus {
    guard let image = checked.value else {
      try session.show(checked.report, sources: sources)
      return .findings
    }
    let written: WrittenImage
    do {
      defer { statusLine.finish() }
      written = try await image.write()
    }
    var report = checked.report
    report.merge(written.report)
    try session.show(report, sources: sources, members: Self.jsonMembers(for: written))
    for disk in written.disks { session.tell("wrote \(WorkingFolder().shown(disk.path))") }
    if session.format == .text { try Console.print(written.text) }
    return .done
  }

  /// Returns the members that describe a written image in the JSON document.
  private static func jsonMembers(for image: WrittenImage) -> [JSONValue.Member] {
    let disks = image.disks.map { [$0.name, $0.path, image.format.rawValue] }
    let commands = JSONValue.object([
      "qm": image.proxmox.map { .string($0) }, "virt-install": .string(image.libvirt),
    ])
    return [
      .init("images", .table(disks, keys: ["disk", "path", "format"])),
      .init("hasRelease", .bool(image.hasRelease)),
      .init("commands", commands),
    ]
  }
}
