internal import Diagnostics
internal import Digests
internal import FleetModel
internal import Host
internal import YAMLSources

/// A payload that is a directory: a program with what lies beside it.
///
/// Its digest is that of the list which `sha256sum` prints of all files, in order of their names' bytes.
enum PayloadDirectory {
  private static let mostFiles = 5000

  struct Found {
    let payload: Program.Payload
    let companions: [Program.CompanionFile]
  }

  static func isDirectory(_ path: String, in folder: ProfileFolder) -> Bool {
    ((try? HostFile.status(folder.path + "/" + path)) ?? nil)?.kind == .directory
  }

  static func inspect(
    _ path: Sourced<String>, of name: Sourced<Name>, _ node: YAMLNode, in folder: ProfileFolder
  ) -> Checked<Found> {
    let refuse = { (rule: Rule, message: String, span: Span?, help: String?) in
      Checked<Found>(nil, Report(Diagnostic(rule, message, at: span, help: help)))
    }
    guard let executable = node.text("executable") else {
      return refuse(
        MeaningRules.payloadMissing, "payload \(path.value) is a directory", path.span,
        "set `executable` to the path of the program in it")
    }
    if let place = node["path"], let text = place.scalarText, !text.hasSuffix("/" + executable.value) {
      return refuse(
        ProfileRules.contradiction, "\(text) does not end in \(executable.value)", place.span,
        "write the path of the program: the other files are installed around it")
    }
    var files: [Program.CompanionFile] = []
    var start: [UInt8] = []
    do throws(HostError) {
      try collect("", of: path.value, in: try open(path.value, in: folder), folder, into: &files)
      guard files.count <= mostFiles, files.reduce(0, { $0 + $1.size }) <= ProfileLimits.payloadBytes else {
        return refuse(
          MeaningRules.payloadMissing,
          "payload \(path.value) has more than \(mostFiles) files or 1 GiB", path.span,
          "pack what it needs into fewer files")
      }
      if files.contains(where: { $0.name == executable.value }) {
        start = try HostFolder(folder.path).openBelow(path.value + "/" + executable.value).read(
          PayloadContent.length)
      }
    } catch {
      return refuse(
        MeaningRules.payloadMissing, "payload \(path.value) is not complete: \(folder.message(of: error))",
        path.span, "replace links with the files themselves")
    }
    if let file = files.first(where: { TargetPath("/" + $0.name) == nil }) {
      return refuse(
        MeaningRules.payloadMissing, "\(file.name) in payload \(path.value) cannot be copied", path.span,
        "rename it: names have ASCII characters without spaces")
    }
    files.sort { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) }
    guard let program = files.first(where: { $0.name == executable.value }) else {
      let near = Suggestion.nearest(to: executable.value, in: files.map(\.name))
      return refuse(
        MeaningRules.payloadMissing, "payload \(path.value) does not contain \(executable.value)",
        executable.span, near.map { "did you mean \($0)?" })
    }
    if let flaw = PayloadContent.flaw(in: start, isExecuted: true) {
      return refuse(
        MeaningRules.payloadUnusable, "\(executable.value) in payload \(path.value) \(flaw.message)",
        executable.span, flaw.help)
    }
    let list = files.map { "\($0.digest)  \($0.name)\n" }.joined()
    let digest = SHA256.digest(of: Array(list.utf8))
    guard let expected = node.sourced("sha256", Grammar.sha256), expected.value == digest else {
      let isMissing = node["sha256"] == nil
      return refuse(
        isMissing ? MeaningRules.payloadMissing : MeaningRules.payloadDigest,
        isMissing
          ? "payload \(path.value) has no sha256" : "the digest of payload \(path.value) does not match",
        node["sha256"]?.span ?? path.span, "if its files are right, set sha256 to \(digest)")
    }
    var payload = Program.Payload(
      path: path.map { _ in program.source }, digest: expected.map { _ in program.digest }, size: program.size
    )
    payload.architecture = PayloadContent.architecture(of: start)
    payload.interpreter = PayloadContent.interpreter(of: start)
    return Checked(Found(payload: payload, companions: files.filter { $0.name != program.name }))
  }

  private static func open(_ path: String, in folder: ProfileFolder) throws(HostError) -> HostFolder {
    var directory = try HostFolder(folder.path)
    for part in path.split(separator: "/") { directory = try directory.open(String(part)) }
    return directory
  }

  /// Adds the files below a directory. Links are refused: they may lead anywhere.
  private static func collect(
    _ prefix: String, of path: String, in directory: borrowing HostFolder, _ folder: ProfileFolder,
    into files: inout [Program.CompanionFile]
  ) throws(HostError) {
    for entry in try directory.list() where files.count <= mostFiles {
      let name = prefix + entry.name
      if entry.kind == .directory {
        try collect(name + "/", of: path, in: try directory.open(entry.name), folder, into: &files)
        continue
      }
      let reader = try directory.openBelow(entry.name)
      let found = try PayloadInspection.digest(of: reader)
      files.append(
        Program.CompanionFile(
          name: name, source: folder.prefix + path + "/" + name, digest: found.digest,
          size: reader.status.size,
          isExecutable: reader.status.mode & 0o100 != 0))
    }
  }
}
