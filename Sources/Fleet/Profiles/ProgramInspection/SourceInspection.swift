internal import Diagnostics
internal import FleetModel
internal import Host
internal import ProgramSources
internal import YAMLSources

/// Gives the programs and files of a service what their `source` names.
struct SourceInspection {
  let reader: SourceReader

  /// The `path` of an entry of `files` that is a directory, which may end in a slash.
  private static let directoryPath: ParsedGrammar<TargetPath> = Grammar.fileOrDirectoryPath.parsed {
    TargetPath(PathText.normalizedDirectory($0))
  }

  private var steps: StepInspection { StepInspection(reader: reader) }

  func inspect(_ template: ServiceTemplate) -> ServiceTemplate {
    var template = template
    for (name, node) in template.tree.namedEntries(in: ServiceKeys.program) {
      guard let source = node[ProgramKeys.source],
        let index = template.fixed.programs.firstIndex(where: { $0.name.value == name.value })
      else { continue }
      do throws(Diagnostic) {
        try fill(
          &template.fixed.programs[index], from: source, node,
          isStarted: template.startedProgram == name.value)
      } catch {
        reader.add(error)
      }
    }
    for (name, node) in template.tree.namedEntries(in: ServiceKeys.files) {
      guard let source = node[FileKeys.source] else { continue }
      do throws(Diagnostic) {
        if let directory = try directory(name, from: source, node, of: template) {
          template.fixed.directories.append(directory)
        } else {
          template.sourceTexts[name.value] = try text(of: source, publicNames: node.publicFileNames)
        }
      } catch {
        reader.add(error)
      }
    }
    if var container = template.fixed.container, let node = template.tree[ServiceKeys.container] {
      do throws(Diagnostic) {
        container.step = try ImageInspection(reader: reader).step(of: node)
      } catch {
        reader.add(error)
      }
      template.fixed.kind = .container(container)
    }
    DownloadInspection(reader: reader).addDownloads(to: &template)
    template.fixed.directories.sort { $0.name.value < $1.name.value }
    return template
  }

  /// `nil` for a single file.
  private func directory(
    _ name: Sourced<Name>, from source: Sourced<String>, _ node: YAMLNode, of template: ServiceTemplate
  )
    throws(Diagnostic) -> ServiceDirectory?
  {
    let isBuilt = node.contains(FileKeys.build)
    let excluded = node[FileKeys.exclude].map { $0.map(WorkingFolder.trimmed) }
    let found: SourceFiles? = reader.read(
      source, excluded: isBuilt ? [] : excluded.map(\.value), publicNames: node.publicFileNames,
      isShipped: !isBuilt)
    guard isBuilt || found?.isDirectory == true else {
      guard found != nil, let first = excluded.first else { return nil }
      throw Diagnostic(
        ProfileRules.contradiction, "source \(source.value) is a single file", at: first.span,
        help: "remove `exclude`")
    }
    var allowed = [
      FileKeys.path.name, FileKeys.source.name, FileKeys.build.name, FileKeys.exclude.name,
      FileKeys.publicFiles.name,
    ]
    if template.tree.contains(ServiceKeys.reload) { allowed.append(FileKeys.restart.name) }
    for entry in node.entries where !allowed.contains(entry.key) {
      reader.add(
        Diagnostic(
          ProfileRules.contradiction,
          entry.key == FileKeys.restart.name
            ? "restart only works with reload" : "\(entry.key) does not work for a directory",
          at: entry.keySpan,
          help:
            "remove it; a file that needs it can be another entry of `files`, with a `path` in this directory"
        ))
    }
    if let found, !isBuilt { warn(of: found, source, excluded: excluded) }
    let explicitPath = node[written: FileKeys.path]?.value(as: Self.directoryPath)
    let defaultPath = TargetPath("/etc/\(template.fixed.name.value)/\(name.value)") ?? .root
    var directory: ServiceDirectory = ServiceDirectory(
      name: name,
      path: explicitPath ?? Sourced(defaultPath, .standard("file.path")),
      content: isBuilt ? nil : found?.shipped, build: found.flatMap { steps.step(of: node, source, $0) })
    directory.restarts = node[FileKeys.restart].value
    return directory
  }

  private func fill(
    _ program: inout Program, from source: Sourced<String>, _ node: YAMLNode, isStarted: Bool
  ) throws(Diagnostic) {
    let excluded = node[ProgramKeys.exclude].map { $0.map(WorkingFolder.trimmed) }
    if node[ProgramKeys.build]?[BuildKeys.output] != nil {
      guard let inputs = reader.read(source, isShipped: false) else { return }
      (program.build, program.isFromSource) = (steps.step(of: node, source, inputs), true)
      if let name = node[ProgramKeys.executable], let finding = PayloadDirectory.misplacement(of: name, node)
      {
        throw finding
      }
      return
    }
    guard let found = reader.read(source, excluded: excluded.map(\.value), publicNames: node.publicFileNames)
    else { return }
    let subject = "source \(source.value)"
    if !found.isDirectory, let name = excluded.first {
      throw Diagnostic(
        ProfileRules.contradiction, "\(subject) is a single file", at: name.span, help: "remove `exclude`")
    }
    let main = found.isDirectory ? try executable(of: found, source, node) : found.files[0]
    guard Grammar.executable.accepts(program.executable.value) else {
      throw Diagnostic(
        ShippingRules.missing, "\(subject) has no name that a command can start with", at: source.span,
        help: "set `executable` to the file's name on the node")
    }
    let start: [UInt8]
    do throws(ShippingFlaw) { start = try main.start(ShippingRules.missing) } catch {
      throw error.finding(of: subject, at: source.span)
    }
    if let flaw = PayloadContent.flaw(in: start, isExecuted: isStarted) {
      throw Diagnostic(
        MeaningRules.payloadUnusable,
        "\(found.isDirectory ? "\(main.file.name) in " : "")\(subject) \(flaw.message)",
        at: found.isDirectory ? program.executable.span : source.span,
        help: start.isEmpty ? "name the file that has the program" : flaw.help)
    }
    program.payload = main.makePayload(
      startingWith: start, origin: source.origin, digestOrigin: source.origin)
    program.isFromSource = true
    program.directory = found.isDirectory ? found.shipped : nil
    warn(of: found, source, excluded: excluded)
  }

  private func warn(of found: SourceFiles, _ source: Sourced<String>, excluded: [Sourced<String>]) {
    let subject: String = "source \(source.value)"
    for name in excluded where found.idle.contains(name.value) {
      reader.add(
        Diagnostic(
          IntentRules.idleKey, "\(subject) has no tracked \(name.value)", at: name.span,
          help: "write the path relative to the source, or remove it"))
    }
    if let flaw = found.displacement { reader.add(flaw.finding(of: subject, at: source.span)) }
    guard !found.untracked.isEmpty else { return }
    reader.add(
      Diagnostic(
        ShippingRules.untracked,
        "the release lacks what git does not track in \(subject): \(found.untracked.abridged())",
        at: source.span, help: "run `git add` for what the program needs, and name the rest in .gitignore"))
  }

  private func executable(of found: SourceFiles, _ source: Sourced<String>, _ node: YAMLNode)
    throws(Diagnostic) -> ScannedFile
  {
    guard let name = node[ProgramKeys.executable] else {
      throw Diagnostic(
        ShippingRules.missing, "source \(source.value) is a directory", at: source.span,
        help: "set `executable` to the path of the program in it")
    }
    if let finding = PayloadDirectory.misplacement(of: name, node) { throw finding }
    if let file = found.files.first(where: { $0.file.name == name.value }) { return file }
    let path = found.path + "/" + name.value
    let isIgnored = Git(directory: found.path).line("check-ignore", "--", name.value) != nil
    if (try? HostFile.status(path))?.kind == .file, isIgnored || found.untracked.contains(name.value) {
      throw Diagnostic(
        ShippingRules.missing, "git \(isIgnored ? "ignores" : "does not track") \(name.value)", at: name.span,
        help: "run `git add \(isIgnored ? "--force " : "")\(SourceFiles.word(path, in: found.top))`"
          + (isIgnored ? ", or let `build` make a program that is compiled" : ""))
    }
    let near = Suggestion.nearest(to: name.value, in: found.files.map(\.file.name))
    throw Diagnostic(
      ShippingRules.missing, "source \(source.value) does not contain \(name.value)", at: name.span,
      help: near.map { "did you mean \($0)?" } ?? "write the path of a tracked file, relative to the source")
  }

  private func text(of source: Sourced<String>, publicNames: [String]) throws(Diagnostic) -> ServiceTemplate
    .SourceText?
  {
    guard let found = reader.read(source, publicNames: publicNames) else { return nil }
    guard !found.isDirectory, let bytes = try? HostFile.read(found.path, limit: ProfileLimits.fileBytes),
      !bytes.contains(0), let text = String(validating: bytes, as: UTF8.self)
    else {
      throw Diagnostic(
        ShippingRules.missing, "source \(source.value) is not a UTF-8 text file of at most 1 MiB",
        at: source.span,
        help: "put it into a directory, and name that as the `source`")
    }
    return ServiceTemplate.SourceText(text: text, isExecutable: found.files[0].file.isExecutable)
  }
}
