internal import Bundles
internal import Diagnostics
internal import Digests
internal import FleetModel
internal import Host
internal import ProgramSources

/// Downloads a file with curl, verifies it, and unpacks it with libarchive's bsdtar if it is an archive.
struct DownloadStep {
  /// The statuses with which download.sh says what is wrong.
  private enum Failure: Int32 {
    case missingProgram = 10
    case transfer, digest, archive
  }

  private static let sizeLimit: Int = 1 << 30

  let placed: PlacedStep
  let download: Download
  let tell: @Sendable (String) -> Void

  /// Leaves the file or the directory at the step's `candidate`, or returns the error about the profile.
  func run() throws(CommandFailure) -> Report {
    tell("downloading \(download.fileName) for \(placed.title)")
    let arguments = [
      download.url.value, download.digest.value.description, placed.candidate,
      download.isArchive ? "unpack" : "keep",
      download.keptDirectory, "\(Self.sizeLimit)", "\(TreeList.fileLimit)",
    ]
    let result: HostProgram.Result
    do throws(HostError) {
      try HostFile.makeDirectories(placed.scratch, mode: 0o700)
      result = try HostProgram.run(CommandStep.words(running: Resource.download) + arguments, seconds: 86_400)
      if result.status != 0 { try HostFile.removeTree(placed.scratch) }
    } catch {
      throw .environment(error)
    }
    guard result.status != 0 else { return Report() }
    let cause = String(decoding: result.errors.prefix { $0 >= UInt8(ascii: " ") }, as: UTF8.self)
    let subject = placed.step.subject
    switch Failure(rawValue: result.status) {
    case .digest:
      return refusal(
        "\(subject) has the digest \(cause), and not that of `sha256`", at: download.digest.span,
        help: "correct `url`; if its makers publish this digest, set `sha256` to it")
    case .archive:
      return refusal(
        "\(subject) cannot be unpacked: \(cause)", at: download.url.span, help: "choose another download")
    case .missingProgram:
      throw CommandFailure(
        status: .environment, message: "\(subject) needs \(cause), which is not installed",
        help: "run `apt-get install curl libarchive-tools`")
    case .transfer, nil:
      throw CommandFailure(
        status: .environment, message: "cannot download \(download.url.value) for \(placed.title): \(cause)",
        help: "check `url` and this machine's connection, and run the command again")
    }
  }

  private func refusal(_ message: String, at span: Span?, help: String) -> Report {
    Report(Diagnostic(ShippingRules.failedDownload, message, at: span, help: help))
  }
}
