import Diagnostics
import Encodings
public import FleetModel

/// The state of a dynamic user is a link into /var/lib/private, and a host may have links of its own. A backup would save the
/// link alone. Only the node knows what is a link at the moment, so the shell of a task looks before it runs the script.
public enum DataLinks {
  /// What may stand beside a path in a value, as in `--from=PATH` or a list.
  private static let separators: String = " =:,"

  /// Commands that put the real directories into the task's variables. They are builtins, and add no line to the script.
  public static func resolution(for task: ServiceTask, of service: Service) -> String {
    guard service.container == nil else { return "" }
    let paths: Set<String> = Set(service.dataPaths.map(\.value) + service.statePaths.map { "/var/lib/" + $0 })
    var commands: String = ""
    for entry in service.plainVariables + task.environment {
      let (name, value): (String, String) = (entry.name.value.description, entry.value.value)
      var (word, rest, isNamed): (String, Substring, Bool) = ("", value[...], false)
      while !rest.isEmpty {
        let isStart: Bool = value[..<rest.startIndex].last.map { separators.contains($0) } ?? true
        let path: String? = isStart ? paths.filter { begins(rest, with: $0) }.max() : nil
        let text: Substring = rest.prefix(path?.count ?? max(1, rest.prefix { $0 != "/" }.count))
        word += path.map { real($0, of: service) } ?? shellWord(String(text))
        isNamed = isNamed || path != nil
        rest = rest[text.endIndex...]
      }
      // A task may set the variable itself, and `exec` gets it from the node's unit.
      if isNamed { commands += "[ \"${\(name)-}\" != \(shellWord(value)) ] || \(name)=\(word); " }
    }
    return commands
  }

  /// A path further inside passes through the link, and needs no help.
  private static func begins(_ text: Substring, with path: String) -> Bool {
    guard text.hasPrefix(path) else { return false }
    let next: Character? = text.dropFirst(path.count).first { $0 != "/" }
    return next.map { separators.contains($0) } ?? true
  }

  private static func real(_ path: String, of service: Service) -> String {
    let word: String = shellWord(path)
    var branches: [String] = ["[ -L \(word) ]; then cd -P \(word) && pwd"]
    // With instances, the links are inside the directory.
    if let state = service.state.first(where: { $0.seenPath == path }), !service.instances.isEmpty {
      let hidden: String = shellWord("/var/lib/private/" + state.path.value)
      let tests: [String] = service.instances.map { "[ \(word)/\($0.value) -ef \(hidden)/\($0.value) ]" }
      branches.append(tests.joined(separator: " || ") + "; then echo " + hidden)
    }
    return "$(if \(branches.joined(separator: "; elif ")); else printf %s \(word); fi)"
  }
}
