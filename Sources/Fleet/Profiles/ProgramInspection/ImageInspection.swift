internal import Diagnostics
internal import Digests
internal import FleetModel
internal import Host
internal import ProgramSources
internal import YAMLSources

/// Finds the step that gets a container's image. Nothing is built or fetched here.
struct ImageInspection {
  let reader: SourceReader

  func step(of node: YAMLNode) throws(Diagnostic) -> BuildStep? {
    reader.noteBuildStep()
    if let written = node[ContainerKeys.from], let reference = ImageReference(written.value) {
      return BuildStep(getting: .registry(reference), written, directory: "/", inputs: .zero)
    }
    if let written = node[ContainerKeys.archive] {
      let path: String = reader.path(of: written)
      return BuildStep(
        getting: .archive(path), written, directory: "/", inputs: try identity(ofArchive: path, written))
    }
    guard let written = node[ContainerKeys.build] else { return nil }
    let (path, named): (String, Sourced<String>?) = (reader.path(of: written), node[ContainerKeys.dockerfile])
    guard try status(path, written)?.kind == .file else {
      return try step(building: named, in: written, node)
    }
    let name: String = FileTree.name(of: path)
    if name.contains("compose"), name.hasSuffix(".yaml") || name.hasSuffix(".yml") {
      throw Diagnostic(
        ShippingRules.missing, "\(written.value) is not a Dockerfile", at: written.span,
        help: ContainerHabits.compose)
    }
    guard named == nil else {
      throw Diagnostic(
        ProfileRules.contradiction, "build names a file already", at: named?.span,
        help: "set `build` to the directory whose files the Dockerfile copies")
    }
    let parent: Sourced<String> = written.map { $0.contains("/") ? WorkingFolder.parent(of: $0) : "." }
    return try step(building: written.map { FileTree.name(of: $0) }, in: parent, node)
  }

  private func step(
    building named: Sourced<String>?, in directory: Sourced<String>, _ node: YAMLNode
  )
    throws(Diagnostic) -> BuildStep?
  {
    let excluded: [Sourced<String>] = node[ContainerKeys.exclude].map { $0.map(WorkingFolder.trimmed) }
    guard let written = node[ContainerKeys.build],
      let context = reader.read(directory, excluded: excluded.map(\.value), isShipped: false)
    else { return nil }
    for name in excluded where context.idle.contains(name.value) {
      reader.add(
        Diagnostic(
          IntentRules.idleKey, "\(directory.value) has no tracked \(name.value)", at: name.span,
          help: "write the path relative to that directory, or remove it"))
    }
    let names: [String] = named.map { [$0.value] } ?? ["Dockerfile", "Containerfile"]
    guard let name = names.first(where: { name in context.files.contains { $0.file.name == name } }) else {
      let untracked: String? = names.first(where: context.untracked.contains)
      throw Diagnostic(
        ShippingRules.missing, "git tracks no \(untracked ?? names[0]) in \(directory.value)",
        at: named?.span ?? written.span,
        help: untracked.map { "run `git add \(SourceFiles.word(context.path + "/" + $0, in: context.top))`" }
          ?? "set `dockerfile` to the path of that file in the directory")
    }
    if !context.untracked.isEmpty {
      reader.add(
        Diagnostic(
          ShippingRules.untracked,
          "the build of the image does not see what git does not track in \(directory.value): \(context.untracked.abridged())",
          at: written.span, help: "run `git add` for what the image needs, and name the rest in .gitignore"))
    }
    var step: BuildStep = BuildStep(
      getting: .dockerfile(name, context: context.shipped), written, directory: context.path,
      inputs: context.shipped.digest)
    step.scope = BuildStep.Scope(source: context.path, excluded: excluded.map(\.value))
    let subject: String = "the context of \(name)"
    let filter: ContextFilter
    do throws(ShippingFlaw) { filter = try ContextFilter(of: context, dockerfile: name) } catch {
      throw error.finding(of: subject, at: written.span)
    }
    if let flaw = context.displacement { reader.add(flaw.finding(of: subject, at: written.span)) }
    let seen: [ScannedFile] = context.files.filter { filter.admits($0.file.name) }
    reader.admit(
      OutgoingFiles(
        kind: .context(context), files: seen, publicNames: node.publicFileNames, subject: subject,
        span: written.span),
      as: [name, context.path] + excluded.map(\.value))
    return step
  }

  /// Not of its bytes, which every command would have to read. One that is missing is not built yet.
  private func identity(ofArchive path: String, _ written: Sourced<String>) throws(Diagnostic) -> SHA256Digest
  {
    var found: FileStatus? = try status(path, written)
    if found?.kind == .directory { found = try status(path + "/index.json", written) ?? found }
    return found.map { SHA256.digest(of: Array("\($0.inode) \($0.size) \($0.changed)".utf8)) } ?? .zero
  }

  private func status(_ path: String, _ written: Sourced<String>) throws(Diagnostic) -> FileStatus? {
    do throws(HostError) { return try HostFile.status(path) } catch {
      throw Diagnostic(ShippingRules.missing, error.message, at: written.span, help: "correct the path")
    }
  }
}
