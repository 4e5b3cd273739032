internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension ServiceResolution {
  mutating func validation() -> [Sourced<String>] { commandLine("validate") }

  mutating func reload() -> Sourced<Service.Reload>? {
    guard let node = template.tree["reload"], evaluation.service.hasProcess else { return nil }
    guard let word = node.scalarText else {
      return Sourced(.command(commandLine("reload").map(\.value)), node.origin)
    }
    guard let isOn = Grammar.truth(word) else {
      return Sourced(.signal(String(word.dropFirst(3))), node.origin)
    }
    let service: Service = evaluation.service
    if isOn, service.isGenerated, !service.rawDirectives.contains(where: { $0.key == "ExecReload" }) {
      evaluation.add(
        Diagnostic(
          ProfileRules.contradiction, "the unit of \(service.name.value) has no ExecReload=", at: node.span,
          help: "set `reload` to the signal or the command that the program expects, such as SIGHUP"))
    }
    return isOn ? Sourced(.own, node.origin) : nil
  }

  private mutating func commandLine(_ key: String) -> [Sourced<String>] {
    let written: [YAMLNode] = template.tree[key]?.elements ?? []
    evaluation.checkSecretPaths(inCommand: written)
    let words: [Sourced<String>] = written.flatMap { evaluation.arguments($0) }
    if let first = words.first, !first.value.hasPrefix("/"), evaluation.service.container == nil {
      evaluation.add(
        Diagnostic(
          ProfileRules.commandStart, "the command of \(key) must start with an absolute path", at: first.span,
          help: "write the full path of \(first.value): no shell runs this command"))
    }
    return words
  }
}
