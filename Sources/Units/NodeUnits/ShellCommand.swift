import Diagnostics
import FleetModel

/// A service's command that a shell runs.
struct ShellCommand {
  private let service: Service
  /// `nil` for a file that the profile does not have.
  private let script: ShellScript?

  init?(_ service: Service) {
    let words: [String] = service.command.map { word in
      switch word.content.value {
      case .text(let text): text
      case .program(let name): service.programs.first { $0.name.value == name }?.path.value.description ?? ""
      case .variable, .credential: ""
      }
    }
    let payload = { (path: String?) -> ShellScript? in
      service.programs.first { $0.path.value.description == path }?.payload?.shellScript
    }
    self.service = service
    switch payload(words.first).map(ShellScript.Call.line) ?? ShellScript.Call(words) {
    case .line(let line): script = line
    case .file(let path):
      if case .text(let text) = service.files.first(where: { $0.path.value.description == path })?.content {
        script = ShellScript(text.value.utf8)
      } else {
        script = payload(path)
      }
    case nil: return nil
    }
  }

  /// Whether the shell stays the unit's main process, and may end at SIGTERM without telling its programs.
  var keepsSignals: Bool {
    service.container == nil && service.start.kind.value != .forking && script?.passesOnSignals != true
  }

  var finding: Diagnostic? {
    guard let script else { return nil }
    let (name, span): (Name, Span?) = (service.name.value, service.command.last?.content.span)
    if script.hasMisplacedExec {
      return Diagnostic(
        NodeUnitRules.misplacedExec,
        "the shell of `\(name)` gets no further than the `exec` that it begins with",
        at: span, help: "move `exec` to just before the last program")
    }
    guard service.container != nil, service.start.kind.value != .oneshot, !script.passesOnSignals else {
      return nil
    }
    return Diagnostic(
      NodeUnitRules.shellInContainer,
      "when `\(name)` stops, only its shell gets the signal, and the program is killed", at: span,
      help: "put `exec` before the last program")
  }
}
