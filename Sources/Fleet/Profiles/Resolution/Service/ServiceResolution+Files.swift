internal import Diagnostics
internal import FleetModel
internal import ProgramSources
internal import YAMLSources

extension ServiceResolution {
  private static let formats = ["toml", "json", "env", "text", "source", "builtin"]

  mutating func files() {
    let service = evaluation.service.name.value
    // Paths first: the content of one file may name another.
    let files = template.tree.named("files").filter { file in
      !template.fixed.directories.contains { $0.name.value == file.name.value }
    }
    for (name, node) in files {
      let format = Self.formats.first { node[$0] != nil } ?? "text"
      let suffix = format == "text" ? "conf" : node["source"]?.scalarText.map(Self.suffix) ?? format
      let mode = FileMode(template.sourceTexts[name.value]?.isExecutable == true ? 0o755 : 0o644)
      let standard = TargetPath("/etc/\(service)/\(name.value).\(suffix)") ?? .root
      if let path = node.text("path"), let refusal = PathText.refusal(of: path.value) {
        evaluation.add(
          Diagnostic(
            ProfileRules.invalidValue, "\"\(path.value)\" \(refusal.cause)", at: path.span, help: refusal.help
          ))
      }
      evaluation.service.files.append(
        ConfigurationFile(
          name: name, path: node.sourced("path", TargetPath.init, default: standard, named: "file.path"),
          content: .text(Sourced("", node.origin)),
          mode: node.sourced("mode", FileMode.init, default: mode, named: "file.mode"),
          owner: node.sourced("owner", AccountName.init, default: .root, named: "file.owner")))
    }
    for (index, (name, node)) in files.enumerated() {
      evaluation.fileSecrets = []
      defer { evaluation.fileSecrets = nil }
      guard let content = fileContent(name: name, node) else { continue }
      var file: ConfigurationFile = evaluation.service.files[index]
      file.content = FileFilling.fill(content, of: node, &evaluation)
      (file.secrets, file.keep) = (evaluation.fileSecrets ?? [], node.list("keep") { $0 })
      file.restarts = node.sourced("restart", Grammar.truth)?.value ?? false
      if file.restarts, template.tree["reload"] == nil {
        evaluation.add(
          Diagnostic(
            ProfileRules.contradiction, "restart only works with reload", at: node["restart"]?.span,
            help: "remove it: without `reload`, every changed file restarts the service"))
      }
      if file.isMadeOnNode { entrust(&file, node) }
      evaluation.service.files[index] = file
    }
    evaluation.service.files.sort { $0.name.value < $1.name.value }
  }

  /// A file that the node makes is for the service's user alone.
  private mutating func entrust(_ file: inout ConfigurationFile, _ node: YAMLNode) {
    if node["mode"] == nil { file.mode.value = FileMode(file.mode.value.bits & 0o700) }
    if case .account(let user) = evaluation.service.identity {
      if node["owner"] == nil { file.owner = user }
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
          at: file.mode.span,
          help: "remove `mode`, or set \"0640\""))
    }
  }

  /// Programs tell the format by it.
  private static func suffix(of source: String) -> String {
    let parts = FileTree.name(of: source).split(separator: ".").dropFirst()
    return parts.last.map(String.init).flatMap { Grammar.fileName.accepts($0) ? $0 : nil } ?? "conf"
  }

  private mutating func fileContent(name: Sourced<Name>, _ node: YAMLNode) -> ConfigurationFile.Content? {
    let formats = node.entries.filter { Self.formats.contains($0.key) }
    guard formats.count == 1, let format = formats.first else {
      evaluation.add(
        Diagnostic(
          ProfileRules.exclusiveKeys,
          "file \(name.value) needs exactly one of: toml, json, env, text, source, builtin",
          at: node.span,
          related: formats.map { Label("\($0.key) is here", at: $0.keySpan) },
          help: formats.isEmpty ? "add one of them" : "keep one of them"))
      return nil
    }
    switch format.key {
    case "toml":
      guard case .mapping(let entries) = format.value.content, !Reference.isReference(entries) else {
        evaluation.add(
          Diagnostic(
            ProfileRules.wrongType, "toml is \(format.value.kindName); expected a mapping",
            at: format.value.span))
        return nil
      }
      return evaluation.content(format.value).map(ConfigurationFile.Content.toml)
    case "json": return evaluation.content(format.value).map(ConfigurationFile.Content.json)
    case "source":
      return template.sourceTexts[name.value].map { .text(Sourced($0.text, format.value.origin)) }
    case "env": return .environment(variables(format.value.entries, .fileVariable))
    case "builtin": return format.value.sourced(BuiltinFile.init).map { .text($0.map(\.text)) }
    default:
      if BuiltinFile.isBackupScript(format.value.scalarText ?? "") {
        evaluation.add(
          Diagnostic(
            IntentRules.copiedBackupScript,
            "this copy of the backup script can call a damaged database complete",
            at: format.keySpan, help: "replace `text: |` and the script below it with `builtin: backup`"))
      }
      if format.value["each"] != nil, format.value["join"] == nil {
        evaluation.add(
          Diagnostic(
            IntentRules.listOnOneLine, "file \(name.value) gets all nodes on one line", at: format.value.span,
            help: "add `join: \"\\n\"` for a line each, or `join: \" \"` to keep the spaces"))
      }
      return evaluation.text(format.value).map(ConfigurationFile.Content.text)
    }
  }

  private mutating func variables(_ written: [YAMLEntry], _ kind: Evaluation.NameKind = .variable)
    -> [EnvironmentEntry]
  {
    var entries: [EnvironmentEntry] = []
    for entry in written {
      evaluation.checkSecretPath(entry.value, named: entry.key, kind)
      guard let name = VariableName(entry.key), let value = evaluation.text(entry.value) else { continue }
      entries.append(
        EnvironmentEntry(name: Sourced(name, entry.origin), value: value, isLiteral: entry.value.isLiteral))
    }
    return entries
  }

  mutating func environment() {
    if let node = template.tree["environment"] {
      evaluation.service.environment = variables(node.entries.filter { !$0.isSecretValue })
    }
    guard let node = template.tree["environment-file"] else { return }
    guard let path = node.sourced("path", TargetPath.init), let entries = node["entries"] else { return }
    evaluation.service.environmentFile = EnvironmentFile(
      path: path, entries: variables(entries.entries.filter { !$0.isSecretValue }),
      mode: node.sourced("mode", FileMode.init, default: FileMode(0o640), named: "environment-file.mode"),
      owner: node.sourced("owner", AccountName.init, default: .root, named: "environment-file.owner"))
  }
}
