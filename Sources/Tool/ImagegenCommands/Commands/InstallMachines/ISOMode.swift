internal import CommandLineKit
internal import Diagnostics
internal import DiskGuard
internal import DiskImages
internal import Encodings
internal import Host

/// `imagegen image --format iso` writes an installer. Nobody is asked when it boots, so the wipe is confirmed here.
struct ISOMode {
  static let specs: [OptionSpec] =
    [
      .yes.withHelp("with --format iso: write it without asking"),
      .dryRun.withHelp("with --format iso: only show which disks it would wipe"),
    ] + WipeOptions.specs(helpPrefix: "with --format iso: ", defaultExpiry: defaultExpiry)

  /// A week is long enough to reach a machine, and short enough that a forgotten medium is harmless.
  private static let defaultExpiry: String = "7d"

  let wipe: WipeOptions
  private let consent: ConsentOptions

  init(_ arguments: ParsedArguments) {
    wipe = WipeOptions(arguments, defaultExpiry: Self.defaultExpiry)
    consent = ConsentOptions(arguments)
  }

  /// Writes the ISO image if its checks have passed and the operator accepts the wipe, and prints the result.
  nonisolated(nonsending) func write(
    _ checked: Checked<ISOImage>, sources: SourceRegistry, statusLine: StatusLine, in session: Session
  ) async throws -> ExitStatus {
    var report = checked.report
    guard let image = checked.value else {
      try session.show(report, sources: sources)
      return .findings
    }
    let expiry = image.terms.validity.map { Timestamp(secondsSince1970: $0.upperBound).text }
    var members = [JSONValue.Member("disks", image.disks.json)]
    if let expiry { members.append(.init("expires", .string(expiry))) }
    if case .stopped(let status) = confirmWipe(by: image, until: expiry) {
      try session.show(report, sources: sources, members: members + [.init("images", .array([]))])
      session.tell("nothing was written")
      return status
    }
    let written: ISOImage.Written
    do {
      defer { statusLine.finish() }
      written = try await image.write()
    }
    let images = written.path.map { [[$0, ImageFormat.iso.rawValue]] } ?? []
    members.append(.init("images", .table(images, keys: ["path", "format"])))
    members.append(.init("hasRelease", .bool(written.hasRelease)))
    report.merge(written.report)
    try session.show(report, sources: sources, members: members)
    guard let path = written.path else { return .findings }
    session.tell("wrote \(WorkingFolder().shown(path))")
    for step in image.steps(hasRelease: written.hasRelease) { session.tell("  " + step) }
    return .done
  }

  /// Lists the disks that the image wipes when it boots, and asks for confirmation.
  private func confirmWipe(by image: ISOImage, until expiry: String?) -> Confirmation.Decision {
    let confirmation = Confirmation(
      question: "Write it?", consent: consent, isWipe: true)
    return confirmation.request {
      Console.say("The ISO wipes these disks once, without further confirmation:\n" + image.disks.table)
      if let expiry { Console.say("After \(expiry), it asks at the machine's console first.\n") }
    }
  }
}
