internal import Diagnostics
internal import Digests
internal import FleetModel
internal import Host
internal import ProgramSources
internal import YAMLSources

/// Looks at the payloads of a service: are they there, and are they what the profile says?
enum PayloadInspection {
  /// A payload that is a single file, as the profile declares it.
  private struct DeclaredFile {
    let program: Name
    let path: Sourced<String>
    let digest: Sourced<SHA256Digest>
    let isExecuted: Bool
  }

  /// Returns the template with its payloads, and passes on the directories that a build has to search for secrets.
  static func inspect(_ template: ServiceTemplate, noteOutgoing: (OutgoingFiles, [String]) -> Void)
    -> Checked<ServiceTemplate>
  {
    var report = Report()
    var template = template
    var files: [DeclaredFile] = []
    for (name, node) in template.tree.namedEntries(in: ServiceKeys.program) {
      guard let path = node[ProgramKeys.payload] else {
        if let digest = node[written: ProgramKeys.sha256], !node.contains(ProgramKeys.source),
          !node.contains(ProgramKeys.url)
        {
          report.add(
            Diagnostic(
              MeaningRules.payloadMissing, "sha256 is set without a payload or a url", at: digest.span,
              help: "add the file, such as `payload: bin/\(name.value)`"))
        }
        continue
      }
      if PayloadDirectory.isDirectory(path.value, in: template.folder) {
        let checked = PayloadDirectory.inspect(path, of: name, node, in: template.folder)
        report.merge(checked.report)
        if let found = checked.value,
          let index = template.fixed.programs.firstIndex(where: { $0.name.value == name.value })
        {
          template.fixed.programs[index].payload = found.payload
          template.fixed.programs[index].directory = found.directory
          noteOutgoing(found.outgoing, [template.folder.path, path.value])
        }
        continue
      }
      guard let digest = node[ProgramKeys.sha256] else {
        if !node.contains(ProgramKeys.sha256) {
          report.add(
            Diagnostic(
              MeaningRules.payloadMissing, "payload \(path.value) has no sha256", at: path.span,
              help: "run `sha256sum \(template.folder.shown(path.value))` and set sha256 to the digest"))
        }
        continue
      }
      files.append(
        DeclaredFile(
          program: name.value, path: path, digest: digest, isExecuted: template.startedProgram == name.value))
    }
    let results = files.mapInParallel { [folder = template.folder] file in
      payload(file.path, file.digest, folder: folder, isExecuted: file.isExecuted)
    }
    for (file, checked) in zip(files, results) {
      report.merge(checked.report)
      if let payload = checked.value,
        let index = template.fixed.programs.firstIndex(where: { $0.name.value == file.program })
      {
        template.fixed.programs[index].payload = payload
      }
    }
    return Checked(template, report)
  }

  private static func payload(
    _ path: Sourced<String>, _ expected: Sourced<SHA256Digest>, folder: ProfileFolder, isExecuted: Bool
  ) -> Checked<Program.Payload> {
    let shown = folder.shown(path.value)
    do throws(HostError) {
      let reader = try HostFolder(folder.path).openBelow(path.value)
      guard reader.status.size <= PayloadContent.sizeLimit else {
        return refuse(
          MeaningRules.payloadMissing, "payload \(path.value) is larger than 1 GiB", path, help: nil)
      }
      let (found, start) = try PayloadContent.digest(of: reader)
      // Before the digest: that of a wrong file is no help.
      if let flaw = PayloadContent.flaw(in: start, isExecuted: isExecuted) {
        return refuse(
          MeaningRules.payloadUnusable, "payload \(path.value) \(flaw.message)", path, help: flaw.help)
      }
      guard found == expected.value else {
        return refuse(
          MeaningRules.payloadDigest, "the digest of payload \(path.value) does not match", expected,
          help: "if the file is right, set sha256 to \(found)")
      }
      var payload = Program.Payload(
        path: path.map { folder.prefix + $0 }, digest: expected, size: reader.status.size)
      PayloadContent.describe(&payload, startingWith: start)
      return Checked(payload)
    } catch {
      if error.isAbsence {
        return refuse(
          MeaningRules.payloadMissing, "payload \(path.value) does not exist", path,
          help: "copy the file to \(shown)")
      }
      return refuse(
        MeaningRules.payloadMissing, "payload \(path.value) is not a regular file in the fleet's directory",
        path,
        help: "copy the file itself to \(shown)")
    }
  }

  private static func refuse<Value>(
    _ rule: Rule, _ message: String, _ place: Sourced<Value>, help: String?
  ) -> Checked<Program.Payload> {
    Checked(nil, Report(Diagnostic(rule, message, at: place.span, help: help)))
  }
}
