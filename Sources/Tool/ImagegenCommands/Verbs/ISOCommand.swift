internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import DiskGuard
internal import DiskImages
internal import Encodings
internal import Host

/// `imagegen image --format iso`. Whoever boots the medium is not asked again, so this asks as arming does.
enum ISOCommand {
  static let options: [OptionSpec] =
    [
      OptionSpec("yes", short: "y", help: "with --format iso: write it without asking"),
      OptionSpec("dry-run", help: "with --format iso: only show which disks it would wipe"),
    ] + ToolTable.wipeOptions("with --format iso: ", expires: lifetime)

  /// Long enough to reach a machine, and short enough that a forgotten medium is harmless.
  static let lifetime: String = "7d"

  nonisolated(nonsending) static func run(
    _ checked: Checked<ISOImage>, _ session: Session, _ registry: SourceRegistry, _ status: StatusLine
  ) async throws(CommandFailure) -> ExitStatus {
    guard let image = checked.value else {
      try session.show(checked.report, sources: registry)
      return .findings
    }
    let expiry: String? = image.terms.validity.map { Timestamp(secondsSince1970: $0.upperBound).text }
    Console.say(
      "The ISO wipes these disks once, without further confirmation:\n" + image.disks.table
        + (expiry.map { "After \($0), it asks at the machine's console first.\n" } ?? ""))
    let order: [JSONValue.Member] =
      [.init("disks", image.disks.json)] + (expiry.map { [.init("expires", .string($0))] } ?? [])
    let isTrial: Bool = session.arguments.flag("dry-run")
    let isAnswered: Bool = session.arguments.flag("yes")
    if isTrial || !Console.agreesToWipe("Write it?", isAnswered: isAnswered, isStrict: image.needsConsent) {
      try session.show(checked.report, sources: registry, members: order + [.init("images", .array([]))])
      session.tell("nothing was written")
      return isTrial ? .done : .findings
    }
    let written: ISOImage.Written
    do {
      defer { status.finish() }
      written = try await image.write()
    }
    let images: [JSONValue] = [written.path].compactMap(\.self).map {
      .object(["path": .string($0), "format": .string(ImageFormat.iso.rawValue)])
    }
    var report: Report = checked.report
    report.merge(written.report)
    try session.show(
      report, sources: registry,
      members: order + [.init("images", .array(images)), .init("hasRelease", .bool(written.hasRelease))])
    guard let path = written.path else { return .findings }
    session.tell("wrote \(WorkingFolder().shown(path))")
    for step in image.steps(hasRelease: written.hasRelease) { session.tell("  " + step) }
    return .done
  }
}
