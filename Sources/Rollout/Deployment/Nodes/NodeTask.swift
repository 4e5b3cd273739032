internal import Encodings
internal import FleetModel
internal import Host
internal import NodeConnections

/// A task of a service, as one node runs it.
struct NodeTask: Sendable {
  /// `SERVICE.TASK`.
  let name: String
  let declared: ServiceTask
  private let directory: String
  private let user: String?
  private let variables: [EnvironmentEntry]

  init(_ task: ServiceTask, of service: Service) {
    name = "\(service.name.value).\(task.name)"
    declared = task
    directory = service.workingDirectory?.value.description ?? "/"
    user = if case .account(let account) = service.identity { account.value.description } else { nil }
    variables = service.environment + (service.environmentFile?.entries ?? []) + task.environment
  }

  /// - Parameter member: The node that leaves the cluster.
  func run(
    _ arguments: [String] = [], member: Name? = nil, on host: RemoteHost, _ shell: NodeShell
  ) async throws(ConnectionFailure) -> HostProgram.Result {
    let seconds = max(1, declared.timeout.milliseconds / 1000)
    let values =
      variables.map { "\($0.name.value)=\($0.value.value)" } + (member.map { ["MEMBER=\($0)"] } ?? [])
    let account =
      user.map(shellWord).map { "\"$setpriv\" --reuid \($0) --regid \"$group\" --init-groups " } ?? ""
    // The programs are looked up first, as the service may have a PATH of its own.
    let script = """
      cd \(shellWord(directory)) && group=$(id -g \(shellWord(user ?? "root"))) || exit
      timeout=$(command -v timeout) setpriv=$(command -v setpriv)
      \(values.map { "export \(shellWord($0))" }.joined(separator: "\n"))
      "$timeout" --kill-after=10 \(seconds) \(account)/bin/sh -euc \(shellWord(declared.script)) \(name) "$@" </dev/null
      status=$?
      [ $status != 124 ] || echo 'killed after \(declared.timeout)' >&2
      # ssh keeps 255 for its own failures.
      exit $((status == 255 ? 1 : status))

      """
    return try await shell.run(script, arguments, on: host, seconds: seconds + 30)
  }
}
