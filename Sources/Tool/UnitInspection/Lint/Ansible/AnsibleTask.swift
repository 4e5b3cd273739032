internal import Diagnostics
internal import Profiles
internal import SystemdUnits
internal import YAMLSources

/// A task of Ansible's modules `template` or `copy`, for one item of its loop.
struct AnsibleTask {
  /// The directory of a role or playbook in which the module looks first.
  let searchDirectory: String
  let source: String
  let destination: String

  private static let searchDirectories: [String: String] = ["template": "templates", "copy": "files"]
  private static let taskLists: [String] = [
    "pre_tasks", "tasks", "post_tasks", "handlers", "block", "rescue", "always",
  ]

  /// Returns the tasks in a list of plays or tasks.
  static func all(in list: YAMLNode) -> [AnsibleTask] {
    list.items.map(\.members).flatMap { task in
      tasks(describedBy: task) + taskLists.compactMap { task[$0] }.flatMap(all(in:))
    }
  }

  /// The file's name in a directory of units, or `nil` if the destination is elsewhere or the name has a variable.
  var installedName: String? {
    var components = destination.pieces(at: "/").map(String.init)
    let last = components.last ?? ""
    if destination.hasSuffix("/") || last.hasSuffix(".d") || ["system", "user"].contains(last) {
      components += source.pieces(at: "/").suffix(1).map(String.init)
    }
    let length = components.last?.hasSuffix(".conf") == true ? 2 : 1
    let name = components.suffix(length).joined(separator: "/")
    let directory = components.dropLast(length).joined(separator: "/")
    let isUnitDirectory =
      directory.hasSuffix("}}") || ["systemd/system", "systemd/user"].contains(where: directory.hasSuffix)
    return isUnitDirectory && !name.contains("{") && LintConfiguration.isInstalledName(name) ? name : nil
  }

  private static func tasks(describedBy task: [String: YAMLNode]) -> [AnsibleTask] {
    for (module, directory) in searchDirectories {
      guard let value = ["", "ansible.builtin.", "ansible.legacy."].compactMap({ task[$0 + module] }).first
      else {
        continue
      }
      let arguments = arguments(in: value).merging(task["args"].map(arguments(in:)) ?? [:]) { own, _ in own }
      guard let source = arguments["src"], let destination = arguments["dest"],
        ValueReading.boolean(arguments["remote_src"]?.lowercased() ?? "no") == false
      else { return [] }
      let items = ["loop", "with_items", "with_list"].compactMap { task[$0] }.flatMap(\.items)
      return (items.isEmpty ? [[:]] : items.map(variables(of:))).map { variables in
        AnsibleTask(
          searchDirectory: directory, source: fill(source, with: variables),
          destination: fill(destination, with: variables))
      }
    }
    return []
  }

  /// Returns the arguments of a module, which are a mapping or words such as `src=web.service`.
  private static func arguments(in value: YAMLNode) -> [String: String] {
    guard let text = value.scalarText else { return value.members.compactMapValues(\.scalarText) }
    let pairs = UnitWords.names(withoutBlanksInTags(text)).compactMap { word in
      word.firstIndex(of: "=").map {
        (String(word[..<$0]), word[$0...].dropFirst().filter { !"'\"".contains($0) })
      }
    }
    return Dictionary(pairs) { _, last in last }
  }

  private static func variables(of item: YAMLNode) -> [String: String] {
    if let text = item.scalarText { return ["item": text] }
    return Dictionary(
      uniqueKeysWithValues: item.members.compactMapValues(\.scalarText).map { ("item." + $0.key, $0.value) })
  }

  private static func fill(_ text: String, with variables: [String: String]) -> String {
    let filled = variables.sorted { $0.key < $1.key }.reduce(withoutBlanksInTags(text)) {
      $0.replacing("{{\($1.key)}}", with: $1.value)
    }
    return withoutBlanksInTags(filled)
  }

  private static func withoutBlanksInTags(_ text: String) -> String {
    text.replacing("{{ ", with: "{{").replacing(" }}", with: "}}")
  }
}
