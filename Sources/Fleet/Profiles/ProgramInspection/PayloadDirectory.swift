internal import Diagnostics
internal import Digests
internal import FleetModel
internal import Host
internal import ProgramSources
internal import YAMLSources

/// A payload that is a directory: a program with what lies beside it.
///
/// Its digest is that of the list which `sha256sum` prints of all files, in order of their names' bytes. A link counts as a
/// copy of what it leads to.
enum PayloadDirectory {
  struct Found {
    let payload: Program.Payload
    let directory: ShippedDirectory
    /// The files that a build searches for stored secrets.
    let outgoing: OutgoingFiles
  }

  static func isDirectory(_ path: String, in folder: ProfileFolder) -> Bool {
    ((try? HostFile.status(folder.path + "/" + path)) ?? nil)?.kind == .directory
  }

  static func inspect(
    _ path: Sourced<String>, of name: Sourced<Name>, _ node: YAMLNode, in folder: ProfileFolder
  ) -> Checked<Found> {
    var report = Report()
    let refuse = { (rule: Rule, message: String, span: Span?, help: String?) in
      report.add(Diagnostic(rule, message, at: span, help: help))
      return Checked<Found>(nil, report)
    }
    guard let executable = node[ProgramKeys.executable] else {
      return refuse(
        MeaningRules.payloadMissing, "payload \(path.value) is a directory", path.span,
        "set `executable` to the path of the program in it")
    }
    if let finding = misplacement(of: executable, node) { return Checked(nil, Report(finding)) }
    let scanned: ScannedDirectory
    do throws(ShippingFlaw) { scanned = try scan(path.value, in: folder) } catch {
      return Checked(nil, Report(error.finding(of: "payload \(path.value)", at: path.span)))
    }
    let files = scanned.files
    for flaw in scanned.findPrivateFiles(except: node.publicFileNames) {
      report.add(flaw.finding(of: "payload \(path.value)", at: path.span))
    }
    guard let program = files.first(where: { $0.file.name == executable.value }) else {
      let near = Suggestion.nearest(to: executable.value, in: files.map(\.file.name))
      return refuse(
        MeaningRules.payloadMissing, "payload \(path.value) does not contain \(executable.value)",
        executable.span, near.map { "did you mean \($0)?" })
    }
    let start: [UInt8]
    do throws(ShippingFlaw) { start = try program.start(MeaningRules.payloadMissing) } catch {
      return Checked(nil, Report(error.finding(of: "payload \(path.value)", at: path.span)))
    }
    if let flaw = PayloadContent.flaw(in: start, isExecuted: true) {
      return refuse(
        MeaningRules.payloadUnusable, "\(executable.value) in payload \(path.value) \(flaw.message)",
        executable.span, flaw.help)
    }
    let list = files.map { "\($0.file.digest)  \($0.file.name)\n" }.joined()
    let digest = SHA256.digest(of: Array(list.utf8))
    guard let expected = node[ProgramKeys.sha256], expected.value == digest else {
      let isMissing = !node.contains(ProgramKeys.sha256)
      return refuse(
        isMissing ? MeaningRules.payloadMissing : MeaningRules.payloadDigest,
        isMissing
          ? "payload \(path.value) has no sha256" : "the digest of payload \(path.value) does not match",
        node[written: ProgramKeys.sha256]?.span ?? path.span,
        "if its files are right, set sha256 to \(digest)")
    }
    let found = Found(
      payload: program.makePayload(startingWith: start, origin: path.origin, digestOrigin: expected.origin),
      directory: scanned.shipped,
      outgoing: OutgoingFiles(
        kind: .payload, files: files, publicNames: node.publicFileNames, subject: "payload \(path.value)",
        span: path.span))
    return Checked(found, report)
  }

  /// A `path` that leaves no place for the other files of a directory.
  static func misplacement(of executable: Sourced<String>, _ node: YAMLNode) -> Diagnostic? {
    guard let place = node[written: ProgramKeys.path], let text = place.scalarText,
      !text.hasSuffix("/" + executable.value)
    else { return nil }
    return Diagnostic(
      ProfileRules.contradiction, "\(text) does not end in \(executable.value)", at: place.span,
      help: "write the path of the program: the other files are installed around it")
  }

  private static func scan(_ path: String, in folder: ProfileFolder) throws(ShippingFlaw) -> ScannedDirectory
  {
    let (rule, root) = (MeaningRules.payloadMissing, HostFile.real(folder.path + "/" + path))
    guard FileTree.relative(root, to: HostFile.real(folder.path)) == path else {
      throw ShippingFlaw(rule, "is behind a link", help: "copy the directory itself to \(folder.shown(path))")
    }
    return try ScannedDirectory(root: root, rule: rule) { folder.prefix + path + "/" + $0 }
  }
}
