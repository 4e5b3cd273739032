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
    let values =
      variables.map { "\($0.name.value)=\($0.value.value)" } + (member.map { ["MEMBER=\($0)"] } ?? [])
    return try await shell.runTask(
      name, script: declared.script, arguments: arguments, variables: values, directory: directory,
      user: user,
      seconds: max(1, declared.timeout.milliseconds / 1000), on: host)
  }
}
