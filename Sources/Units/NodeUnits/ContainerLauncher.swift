import Diagnostics
import Digests
import Encodings
public import FleetModel
import SystemdUnits

/// The script that runs a service's container on a node, and the words with which units and tasks call it.
public struct ContainerLauncher: Sendable {
  @Indirect private var service: Service
  @Indirect private var container: Container

  /// What an entry point needs that starts as root, prepares its data and becomes a user, and an init that signals that user.
  private static let rootCapabilities: [String] = [
    "CHOWN", "DAC_OVERRIDE", "FOWNER", "KILL", "NET_BIND_SERVICE", "SETGID", "SETUID",
  ]

  /// `nil` for other services.
  public init?(_ service: Service) {
    guard let container = service.container else { return nil }
    (self.service, self.container) = (service, container)
  }

  public var path: TargetPath { container.launcher }

  public var text: String {
    let values: [(String, String)] = [
      ("name", service.unitName.value), ("image", (container.image?.id ?? .zero).description),
      ("program", container.image?.program ?? ""),
      ("is_root", isRoot ? "yes" : "no"), ("has_secrets", service.allSecretVariables.isEmpty ? "no" : "yes"),
      ("stop_seconds", "\(min(max(1, service.start.stopTimeout.value.milliseconds / 1000), 86_400))"),
    ]
    let ownRights: [String] =
      service.ports.contains { $0.number.value.isPrivileged } ? ["NET_BIND_SERVICE"] : []
    let lists: [(String, [String])] = [
      ("options", options), ("start", start + entryPoint),
      // Podman gives a user other than root all that is added, so that one gets less.
      (
        "rights",
        (container.user.map { ["--user=" + $0] } ?? []) + rights(isRoot ? Self.rootCapabilities : ownRights)
      ),
      ("root_rights", rights(Self.rootCapabilities)), ("files", files),
      (
        "directories",
        service.directories.map(\.path.value).filter { $0 != container.imagePath }.map(\.description)
      ),
      ("data", data),
    ]
    let lines: [String] =
      ["#!/bin/bash", "# " + NodeUnits.comment] + values.map { "_\($0)=\(shellWord($1))" }
      + lists.map { "_\($0)=(\($1.map(shellWord).joined(separator: " ")))" }
    return lines.joined(separator: "\n") + "\n" + Resource.container.trimmingPrefix("#!/bin/bash\n")
  }

  private var isRoot: Bool {
    ["", "root", "0"].contains((container.user ?? container.image?.user ?? "").prefix { $0 != ":" })
  }

  private func rights(_ usual: [String]) -> [String] {
    Set(usual + container.capabilities).sorted().map { "--cap-add=" + $0 }
  }

  /// The unit limits the processes, `health` checks them, and only `state` outlives them.
  private var options: [String] {
    var words: [String] = [
      "--rm", "--pull=never", "--network=host", "--cap-drop=all", "--security-opt=no-new-privileges",
      "--pids-limit=0", "--no-healthcheck", "--image-volume=ignore", "--http-proxy=false",
    ]
    if container.hasInit { words.append("--init") }
    if !service.limits.isEmpty { words.append("--ulimit=host") }
    if let directory = container.workingDirectory { words.append("--workdir=\(directory)") }
    return words + Self.variables(service.environment, service.secretEnvironment?.variables ?? [])
  }

  /// Podman takes the value of a bare name from its own environment.
  private static func variables(_ plain: [EnvironmentEntry], _ secret: [SecretVariable]) -> [String] {
    plain.map { "--env=\($0.name.value)=\($0.value.value)" } + secret.map { "--env=\($0.name)" }
  }

  /// Not the driver `passthrough`: a program cannot open the journal's socket as /dev/stdout.
  private var start: [String] {
    let kind: StartPolicy.Kind = service.start.kind.value
    guard kind != .oneshot else { return ["--log-driver=none", "--sdnotify=ignore"] }
    return [
      "--detach", "--log-driver=journald", "--log-opt=tag=\(service.name.value)",
      "--sdnotify=" + (kind == .notify ? "container" : "conmon"),
    ]
  }

  private var entryPoint: [String] {
    let words: [UInt8] = JSONValue.strings(container.entryPoint).compact
    return container.entryPoint.isEmpty ? [] : ["--entrypoint=" + String(decoding: words, as: UTF8.self)]
  }

  /// In pairs: the path on the host, and the one in the container.
  private var files: [String] {
    let forPodman: [TargetPath] =
      ([service.secretEnvironment?.path] + service.tasks.map(\.secretEnvironment)).compactMap { $0?.value }
      + service.credentials.map(\.path)
    let inPlace: [TargetPath] =
      service.files.map(\.path.value) + service.secretPaths.filter { !forPodman.contains($0) }
    return Set(inPlace).sorted().flatMap { [$0.description, $0.description] }
      + service.credentials.flatMap {
        [$0.path.description, Credential.directory(of: service.unit) + $0.id.value]
      }
  }

  private var data: [String] {
    // A directory comes before those inside it, which would create it empty.
    service.state.sorted { $0.path.value < $1.path.value }.flatMap {
      [$0.hostPath.value, $0.seenPath]
    }
      + service.writablePaths.flatMap { [$0.value.description, $0.value.description] }
  }

  /// The unit's `ExecStart=`. The variables of the profile are not the unit's, as they would steer Podman.
  var startWords: [ExecWord] {
    let command: [ExecWord] = NodeUnits.execStart(service).map { word in
      guard case .variable(let name) = word.content,
        let entry = service.environment.first(where: { $0.name.value == name })
      else { return word }
      return ExecWord(.text(entry.value.value), word.origin)
    }
    return [path.description, "start"].map { ExecWord(.text($0), container.origin) } + command
  }

  /// Runs a verb of the copy that the start has left in /run, if it got that far.
  static func line(_ verb: String, of service: Service) -> String {
    let copy: String = "/run/imagegen-containers/\(service.unitName.value)/script"
    return UnitQuoting.execLine([
      "/bin/sh", "-c", #"test ! -e "$1" || exec bash "$1" "$2""#, "sh", copy, verb,
    ])
  }

  /// The variable with which a task leaves no new directory behind. The scripts of earlier versions ignore it.
  public static let trial: String = "_is_trial=yes"

  /// What comes before an operator's command, which gets the variables of the node's release.
  public var wordsBeforeConsole: [String] { [path.description, "task", "--console", "--"] }

  /// What comes before the command of a task, whose secret variables have to be set already.
  ///
  /// - Parameter options: Of the script's verb `task`.
  public func words(before task: ServiceTask, _ options: [String] = []) -> [String] {
    let own: Set<VariableName> = Set(task.environment.map(\.name.value) + task.secretVariables.map(\.name))
    let plain: [EnvironmentEntry] =
      service.environment.filter { !own.contains($0.name.value) } + task.environment
    return [path.description, "task"] + (task.runner == .root ? ["--root"] : [])
      + Self.variables(plain, task.secretVariables) + options + ["--"]
  }
}
