internal import Diagnostics
internal import Digests
internal import Encodings
internal import FleetModel
internal import Host
internal import ProgramSources
internal import YAMLSources

extension Download {
  /// Creates the download of a program or a file, or returns `nil` if it lacks `url` or `sha256`.
  init?(of node: YAMLNode) {
    guard let url = node[ProgramKeys.url], let digest = node[ProgramKeys.sha256] else { return nil }
    self.init(url: url, digest: digest)
  }
}

/// Gives each program and file with a `url` the step that downloads it. Nothing is downloaded here.
struct DownloadInspection {
  let reader: SourceReader

  func addDownloads(to template: inout ServiceTemplate) {
    for (name, node) in template.tree.namedEntries(in: ServiceKeys.program) {
      let conflicting = [ProgramKeys.source.name, ProgramKeys.payload.name, ProgramKeys.publicFiles.name]
      guard var download = download(of: node, isFitting: { !conflicting.contains($0) }),
        let index = template.fixed.programs.firstIndex(where: { $0.name.value == name.value })
      else { continue }
      let parts = template.fixed.programs[index].executable.value.split(separator: "/")
      if parts.count > 1 { download.keptDirectory = String(parts[0]) }
      template.fixed.programs[index].build = step(fetching: download, of: node)
      template.fixed.programs[index].isFromSource = true
    }
    for (name, node) in template.tree.namedEntries(in: ServiceKeys.files) {
      addFile(name, from: node, to: &template)
    }
  }

  private func addFile(_ name: Sourced<Name>, from node: YAMLNode, to template: inout ServiceTemplate) {
    let isArchive = Download(of: node)?.isArchive ?? false
    var fitting: [any KeyDeclaration] = [FileKeys.path, FileKeys.url, FileKeys.sha256]
    fitting += isArchive ? [FileKeys.exclude] : [FileKeys.mode, FileKeys.owner, FileKeys.group]
    if template.tree.contains(ServiceKeys.reload) { fitting.append(FileKeys.restart) }
    guard let download = download(of: node, isFitting: { key in fitting.contains { $0.name == key } }) else {
      return
    }

    let written = node[FileKeys.path].flatMap { text in
      TargetPath(PathText.normalizedDirectory(text.value)).map { Sourced($0, text.origin) }
    }
    let defaultPath = TargetPath("/etc/\(template.fixed.name.value)/\(name.value)") ?? .root
    var file = DownloadedFile(
      name: name, path: written ?? Sourced(defaultPath, .standard("file.path")),
      step: step(fetching: download, of: node))
    file.mode = node[FileKeys.mode].value
    file.owner = node[FileKeys.owner].value
    file.group = node[FileKeys.group]?.value
    file.restarts = node[FileKeys.restart].value
    template.fixed.downloads.append(file)
  }

  /// Returns the download of an entry, and reports a `url` without `sha256` and the keys that do not fit one.
  private func download(of node: YAMLNode, isFitting: (String) -> Bool) -> Download? {
    guard let url = node[ProgramKeys.url] else { return nil }
    guard let download = Download(of: node) else {
      reader.add(
        Diagnostic(
          MeaningRules.payloadMissing, "url is set without sha256", at: url.span,
          help:
            "add the digest that its makers publish, or that `curl -fL \(shellWord(url.value)) | sha256sum` prints"
        ))
      return nil
    }
    for entry in node.entries
    where !isFitting(entry.key) || entry.key == ProgramKeys.exclude.name && !download.isArchive {
      reader.add(
        Diagnostic(
          ProfileRules.exclusiveKeys,
          "\(entry.key) does not work with the url of \(download.isArchive ? "an archive" : "a single file")",
          at: entry.keySpan, help: "remove \(entry.key)"))
    }
    return download
  }

  private func step(fetching download: Download, of node: YAMLNode) -> BuildStep {
    reader.noteBuildStep()
    return BuildStep(
      fetching: download, excluded: node[ProgramKeys.exclude].map { WorkingFolder.trimmed($0.value) })
  }
}

extension Service {
  /// Makes a directory of each downloaded archive, which a bundle then ships like any other.
  mutating func moveArchivesToDirectories() {
    for file in downloads where file.step.download?.isArchive == true {
      var directory = ServiceDirectory(name: file.name, path: file.path, content: nil, build: file.step)
      directory.restarts = file.restarts
      directories.append(directory)
    }
    downloads.removeAll { $0.step.download?.isArchive == true }
  }
}
