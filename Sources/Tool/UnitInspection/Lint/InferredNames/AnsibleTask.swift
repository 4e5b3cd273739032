internal import Diagnostics
internal import Host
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
    list.elements.map(\.members).flatMap { task in
      tasks(describedBy: task) + taskLists.compactMap { task[$0] }.flatMap(all(in:))
    }
  }

  /// Returns the files that the task installs as units or drop-ins, with their names in a directory of units.
  func installedFiles(forTaskFile taskFile: String) -> [(path: String, name: String)] {
    guard destination.contains("systemd/") || destination.hasPrefix("{{"),
      let path = findSource(from: taskFile)
    else {
      return []
    }
    let sourceName = path.pieces(at: "/").last.map(String.init) ?? ""
    guard (try? HostFile.status(HostFile.real(path)))?.kind == .directory else {
      let last = destination.pieces(at: "/").last ?? ""
      let isDirectory =
        destination.hasSuffix("/") || last.hasSuffix(".d") || ["system", "user"].contains(last)
      return Self.installedName(at: isDirectory ? destination + "/" + sourceName : destination).map {
        [(path, $0)]
      } ?? []
    }
    // Without a slash at its end, the directory itself is copied.
    let directory = source.hasSuffix("/") ? destination : destination + "/" + sourceName
    return ((try? HostFile.list(path)) ?? []).compactMap { entry in
      Self.installedName(at: directory + "/" + entry.name).map { (path + "/" + entry.name, $0) }
    }
  }

  /// Whether the task installs into a directory that the manager of a user reads.
  var isForUser: Bool { destination.contains("systemd/user") }

  /// Returns the first path that exists among those that Ansible tries.
  private func findSource(from taskFile: String) -> String? {
    guard !source.hasPrefix("/") else { return nil }
    let directory = WorkingFolder.parent(of: taskFile)
    let role = WorkingFolder.parent(ofLast: ["tasks", "handlers"], in: directory)
    let playbookDirectory = role.map { WorkingFolder.parent(ofLast: ["roles"], in: $0) ?? $0 } ?? directory
    var candidates = [role, directory, playbookDirectory].compactMap(\.self).flatMap {
      ["\($0)/\(searchDirectory)/\(source)", "\($0)/\(source)"]
    }
    for (variable, value) in [("{{role_path}}", role), ("{{playbook_dir}}", playbookDirectory)]
    where source.hasPrefix(variable) {
      candidates = value.map { [$0 + source.dropFirst(variable.count)] } ?? []
    }
    return candidates.lazy.map(WorkingFolder().absolute).first { (try? HostFile.status($0)) != nil }
  }

  /// Returns a file's name in a directory of units, or `nil` if it is elsewhere or its name has a variable.
  private static func installedName(at destination: String) -> String? {
    let components = destination.pieces(at: "/")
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
      let items = ["loop", "with_items", "with_list"].compactMap { task[$0] }.flatMap(\.elements)
      let itemName = task["loop_control"]?.members["loop_var"]?.scalarText ?? "item"
      return (items.isEmpty ? [[:]] : items.map { variables(of: $0, named: itemName) }).map { variables in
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

  private static func variables(of item: YAMLNode, named name: String) -> [String: String] {
    if let text = item.scalarText { return [name: text] }
    return Dictionary(
      uniqueKeysWithValues: item.members.compactMapValues(\.scalarText).map {
        (name + "." + $0.key, $0.value)
      })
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
