import Diagnostics
public import FleetModel
import Hardening
public import SystemdUnits

/// Decides whether a service can execute files in its state, which systemd mounts with `noexec` for a dynamic user.
public struct ExecutableState {
  private let service: Service
  private let isMountedNoExec: Bool
  private let isOpened: Bool

  public init(of service: Service, on node: Node) {
    self.service = service
    isMountedNoExec = Hardening.forbidsExecutingState(of: service, on: node)
    isOpened = service.sandbox.preset.value != Hardening.defaultPreset.name
  }

  /// The values of `ExecPaths=`.
  var paths: [Sourced<String>] {
    guard isMountedNoExec, isOpened, let origin = service.state.first?.path.origin else { return [] }
    return stateDirectories.map { Sourced($0, origin) }
  }

  /// Returns whether nothing can be executed in a state directory, because no `ExecPaths=` of the section opens it.
  public func forbidsExecution(in directory: String, section: [UnitFile.Directive]) -> Bool {
    guard isMountedNoExec else { return false }
    let executablePaths = section.filter { $0.key == "ExecPaths" }.flatMap { UnitWords.plain($0.value) }
    return !executablePaths.contains { $0.drop { $0 != "/" }.hasPrefix(directory) }
  }

  /// Reports a program that lies in the state, unless the `[Service]` section lets it be executed.
  func report(onProgramIn makeSection: @autoclosure () -> [UnitFile.Directive]) -> Report {
    guard isMountedNoExec, !service.state.isEmpty else { return Report() }
    let section = makeSection()
    guard let start = section.last(where: { $0.key == "ExecStart" }),
      let program = UnitWords.plain(start.value).first,
      let directory = stateDirectories.first(where: { program.hasPrefix($0 + "/") }),
      forbidsExecution(in: directory, section: section)
    else { return Report() }
    return Report(
      Diagnostic(
        NodeUnitRules.programInState,
        "`\(service.name.value)` cannot execute \(program), which is in its state",
        at: start.origin.span,
        help:
          "add `user: \(service.name.value)` to the service, or add the exception `ExecPaths+: {value: \(directory), reason: …}`"
      ))
  }

  private var stateDirectories: [String] { service.statePaths.map { "/var/lib/" + $0 } }
}
