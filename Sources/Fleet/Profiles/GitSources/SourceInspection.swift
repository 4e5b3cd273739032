internal import Diagnostics
internal import FleetModel
internal import Host
internal import YAMLSources

/// Gives the programs and files of a service what their `source` names.
struct SourceInspection {
  let reader: SourceReader

  func inspect(_ template: ServiceTemplate) -> ServiceTemplate {
    var template = template
    let started = template.tree["command"]?.elements.first?["program"]?.scalarText
    for (name, node) in template.tree.named("program") {
      guard let source = node.text("source"),
        let index = template.fixed.programs.firstIndex(where: { $0.name.value == name.value })
      else { continue }
      do throws(Diagnostic) {
        try fill(
          &template.fixed.programs[index], from: source, node, isStarted: started == name.value.description)
      } catch {
        reader.add(error)
      }
    }
    for (name, node) in template.tree.named("files") {
      guard let source = node.text("source") else { continue }
      do throws(Diagnostic) { template.sourceTexts[name.value] = try text(of: source) } catch {
        reader.add(error)
      }
    }
    return template
  }

  private func fill(
    _ program: inout Program, from source: Sourced<String>, _ node: YAMLNode, isStarted: Bool
  ) throws(Diagnostic) {
    let excluded = node.list("exclude") { WorkingFolder.trimmed($0) }
    guard let found = reader.read(source, excluded: excluded.map(\.value)) else { return }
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
    if let flaw = PayloadContent.flaw(in: main.start, isExecuted: isStarted) {
      throw Diagnostic(
        MeaningRules.payloadUnusable,
        "\(found.isDirectory ? "\(main.file.name) in " : "")\(subject) \(flaw.message)",
        at: found.isDirectory ? program.executable.span : source.span,
        help: main.start.isEmpty ? "name the file that has the program" : flaw.help)
    }
    program.payload = main.payload(origin: source.origin, digest: source.origin)
    program.isFromSource = true
    program.companions = found.files.map(\.file).filter { $0.name != main.file.name }
    for name in excluded where found.idle.contains(name.value) {
      reader.add(
        Diagnostic(
          IntentRules.idleKey, "\(subject) has no tracked \(name.value)", at: name.span,
          help: "write the path relative to the source, or remove it"))
    }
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
    guard let name = node.text("executable") else {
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
          + (isIgnored ? ", or use `payload` for a program that is compiled" : ""))
    }
    let near = Suggestion.nearest(to: name.value, in: found.files.map(\.file.name))
    throw Diagnostic(
      ShippingRules.missing, "source \(source.value) does not contain \(name.value)", at: name.span,
      help: near.map { "did you mean \($0)?" } ?? "write the path of a tracked file, relative to the source")
  }

  private func text(of source: Sourced<String>) throws(Diagnostic) -> ServiceTemplate.SourceText? {
    guard let found = reader.read(source) else { return nil }
    guard !found.isDirectory, let bytes = try? HostFile.read(found.path, limit: ProfileLimits.fileBytes),
      !bytes.contains(0), let text = String(validating: bytes, as: UTF8.self)
    else {
      throw Diagnostic(
        ShippingRules.missing, "source \(source.value) is not a UTF-8 text file of at most 1 MiB",
        at: source.span,
        help: "put directories and other files into the `source` of a program")
    }
    return ServiceTemplate.SourceText(text: text, isExecutable: found.files[0].file.isExecutable)
  }
}
