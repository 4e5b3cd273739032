internal import Diagnostics
internal import FleetModel
internal import ProgramSources
internal import YAMLSources

/// The stages that turn a service's `files` into `ConfigurationFile` values.
///
/// All files get their paths before any gets its content, because the content of one may name the path of another.
enum FileResolution {
  /// The keys that give a file's content. A file needs exactly one of them.
  private static let contentKeys: [String] = [
    FileKeys.toml.name, FileKeys.json.name, FileKeys.yaml.name, FileKeys.env.name, FileKeys.text.name,
    FileKeys.source.name, FileKeys.builtin.name,
  ]

  /// Returns the service's files in the order written, with their paths, modes and owners but no content yet.
  static func placeFiles(of template: ServiceTemplate, using evaluation: inout Evaluation)
    -> [ConfigurationFile]
  {
    listFiles(of: template).map { name, node in
      let written = node[written: FileKeys.path]?.sourcedText
      // The grammar accepts a final slash, because the entry could have been a directory.
      if let written, let refusal = PathText.refusal(of: written.value) {
        evaluation.add(
          Diagnostic(
            ProfileRules.invalidValue, "\"\(written.value)\" \(refusal.cause)", at: written.span,
            help: refusal.help))
      }
      let path =
        node[written: FileKeys.path]?.value(as: Grammar.path)
        ?? makeDefaultPath(ofFile: name.value, from: node, service: evaluation.service.name.value)
      var mode = node[FileKeys.mode]
      if mode.span == nil, template.sourceTexts[name.value]?.isExecutable == true {
        mode.value = FileMode(0o755)
      }
      if let written = node[written: FileKeys.mode], let text = written.scalarText, FileMode(text) == nil {
        evaluation.add(
          Diagnostic(
            ProfileRules.invalidValue, "only a directory can have the mode \(text)", at: written.span,
            help: "write \"\(mode.value)\""))
      }
      if let digest = node[written: FileKeys.sha256] {
        evaluation.add(
          Diagnostic(
            ProfileRules.contradiction, "sha256 only works with url", at: digest.span, help: "remove sha256"))
      }
      var file = ConfigurationFile(
        name: name, path: path, content: .text(Sourced("", node.origin)), mode: mode,
        owner: node[FileKeys.owner])
      file.group = node[FileKeys.group]
      return file
    }
  }

  /// Returns the files that `placeFiles` has made, now with their content, sorted by name.
  static func fillFiles(of template: ServiceTemplate, using evaluation: inout Evaluation)
    -> [ConfigurationFile]
  {
    var files = evaluation.service.files
    for (index, (name, node)) in listFiles(of: template).enumerated() {
      evaluation.fileSecrets = []
      defer { evaluation.fileSecrets = nil }
      guard let content = resolveContent(ofFile: name.value, from: node, in: template, using: &evaluation)
      else {
        continue
      }
      files[index].content = FileFilling.fill(content, of: node, &evaluation)
      files[index].secrets = evaluation.fileSecrets ?? []
      evaluation.fileSecrets = nil
      files[index].afterChange = CommandResolution.resolveCommandLine(
        of: FileKeys.afterChange, in: node, using: &evaluation
      )
      .map(\.value)
      files[index].keep = node[FileKeys.keep]
      files[index].isReadOnNixOS = node[FileKeys.readOnNixOS].value
      files[index].restarts = resolveRestart(of: node, in: template.tree, using: &evaluation)
      if files[index].isMadeOnNode { files[index] = restrictToServiceUser(files[index], using: &evaluation) }
    }
    files.sort { $0.name.value < $1.name.value }
    return files
  }

  /// Returns the `restart` of an entry of `files`, and reports it in a service without `reload`.
  static func resolveRestart(of entry: YAMLNode, in service: YAMLNode, using evaluation: inout Evaluation)
    -> Bool
  {
    let restart = entry[FileKeys.restart]
    if restart.value, !service.contains(ServiceKeys.reload) {
      evaluation.add(
        Diagnostic(
          ProfileRules.contradiction, "restart only works with reload", at: restart.span,
          help: "remove it: without `reload`, every changed file restarts the service"))
    }
    return restart.value
  }

  /// Returns the entries of `files`, without those that have no content or a `url`, or whose source is a directory.
  private static func listFiles(of template: ServiceTemplate) -> [(name: Sourced<Name>, node: YAMLNode)] {
    template.tree.namedEntries(in: ServiceKeys.files).filter { file in
      PathEntryResolution.kindKey(of: file.node) == nil && !file.node.contains(FileKeys.url)
        && !template.fixed.directories.contains { $0.name.value == file.name.value }
    }
  }

  /// Returns `/etc/SERVICE/NAME.EXTENSION`. Programs tell a file's format by its extension, so it follows the content.
  private static func makeDefaultPath(ofFile name: Name, from node: YAMLNode, service: Name) -> Sourced<
    TargetPath
  > {
    let contentKey = contentKeys.first { node.member(named: $0) != nil } ?? FileKeys.text.name
    var fileExtension = contentKey
    if contentKey == FileKeys.text.name {
      fileExtension = "conf"
    } else if let source = node[FileKeys.source] {
      let last = FileTree.name(of: source.value).split(separator: ".").dropFirst().last.map(String.init)
      fileExtension = last.flatMap { Grammar.fileName.accepts($0) ? $0 : nil } ?? "conf"
    }
    return Sourced(TargetPath("/etc/\(service)/\(name).\(fileExtension)") ?? .root, .standard("file.path"))
  }

  /// Returns a file that the node writes, for the service's user alone unless the profile sets its mode or its owner.
  private static func restrictToServiceUser(
    _ file: ConfigurationFile, using evaluation: inout Evaluation
  ) -> ConfigurationFile {
    var file = file
    if file.mode.span == nil {
      file.mode.value = FileMode(file.mode.value.bits & (file.group == nil ? 0o700 : 0o750))
    }
    if case .account(let user) = evaluation.service.identity {
      if file.owner.span == nil { file.owner = user }
    } else if evaluation.service.isGenerated {
      evaluation.add(
        Diagnostic(
          ProfileRules.unreadableFile,
          "\(evaluation.service.name.value) runs as a dynamic user, which cannot own file \(file.name.value)",
          at: file.name.span, help: "set a user for the service"))
    }
    if !file.secrets.isEmpty, file.mode.value.bits & 0o007 != 0 {
      evaluation.add(
        Diagnostic(
          SecretValueRules.misplaced, "every user could read the secret in file \(file.name.value)",
          at: file.mode.span, help: "remove `mode`, or set \"0640\""))
    }
    return file
  }

  /// Returns a file's content with its references replaced, or `nil` if it has an error.
  private static func resolveContent(
    ofFile name: Name, from node: YAMLNode, in template: ServiceTemplate, using evaluation: inout Evaluation
  ) -> ConfigurationFile.Content? {
    let entries = node.entries.filter { contentKeys.contains($0.key) }
    guard entries.count == 1, let entry = entries.first else {
      evaluation.add(
        Diagnostic(
          ProfileRules.exclusiveKeys,
          "file \(name) needs exactly one of: \(contentKeys.joined(separator: ", "))",
          at: node.span, related: entries.map { Label("\($0.key) is here", at: $0.keySpan) },
          help: entries.isEmpty
            ? "add one of them, or `url`, `directory: true`, `link` or `absent: true`" : "keep one of them"))
      return nil
    }
    switch entry.key {
    case FileKeys.toml.name:
      guard case .mapping(let members) = entry.value.content, !Reference.isReference(members) else {
        evaluation.add(
          Diagnostic(
            ProfileRules.wrongType, "toml is \(entry.value.kindName); expected a mapping",
            at: entry.value.span))
        return nil
      }
      return evaluation.evaluateContent(entry.value).map(ConfigurationFile.Content.toml)
    case FileKeys.json.name:
      return evaluation.evaluateContent(entry.value).map(ConfigurationFile.Content.json)
    case FileKeys.yaml.name:
      return evaluation.evaluateContent(entry.value).map(ConfigurationFile.Content.yaml)
    case FileKeys.source.name:
      return template.sourceTexts[name].map { .text(Sourced($0.text, entry.value.origin)) }
    case FileKeys.env.name:
      return .environment(
        VariableResolution.resolveVariables(entry.value.entries, as: .fileVariable, using: &evaluation))
    case FileKeys.builtin.name: return node[FileKeys.builtin].map { .text($0.map(\.text)) }
    default:
      checkText(entry, ofFile: name, using: &evaluation)
      return evaluation.evaluateText(entry.value).map(ConfigurationFile.Content.text)
    }
  }

  /// Reports a `text` that is a copy of the backup script, or that puts a list of nodes on one line.
  private static func checkText(_ text: YAMLEntry, ofFile name: Name, using evaluation: inout Evaluation) {
    if text.value.scalarText?.hasPrefix("#!/bin/bash\n# backup.sh save [--anew] ") == true {
      evaluation.add(
        Diagnostic(
          IntentRules.copiedBackupScript,
          "this copy of the backup script can call a damaged database complete",
          at: text.keySpan, help: "replace `text: |` and the script below it with `builtin: backup`"))
    }
    if text.value.contains(ReferenceKeys.each), !text.value.contains(ReferenceKeys.join) {
      evaluation.add(
        Diagnostic(
          IntentRules.listOnOneLine, "file \(name) gets all nodes on one line", at: text.value.span,
          help: "add `join: \"\\n\"` for a line each, or `join: \" \"` to keep the spaces"))
    }
  }
}
