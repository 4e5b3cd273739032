internal import Diagnostics
internal import FleetModel

extension FleetDeployment {
  /// What an operator may not expect of choices that leave nodes out.
  public func notes(on choices: DeploymentChoices) -> [String] {
    var notes: [String] = []
    if let canary = choices.canary, !choices.nodes.contains(canary) {
      notes.append("--canary \(canary) has no effect, as that node is not among the chosen ones")
    }
    for secret in choices.secrets.restored.sorted() where fleet.secrets[secret]?.scope.value == .fleet {
      let others: [Name] = nodes.filter { node in
        !choices.nodes.contains(node.name) && node.secrets.files.contains { $0.declaration?.name == secret }
      }.map(\.name)
      guard !others.isEmpty else { continue }
      notes.append(
        "\(secret) is shared, and keeps today's value on \(others.abridged); restore it there too before the next deploy"
      )
    }
    return notes
  }
}
