internal import Diagnostics
internal import Digests
internal import FleetModel
internal import NodeConnections
internal import RolloutPlanning
internal import SecretGeneration

/// Nodes change one after the other, so those with the new CA files and those with the old ones have to trust each other.
/// The first certificate of a CA file signs; all of them are trusted.
struct TrustCheck {
  let plan: DeploymentPlan
  let next: NextCommands

  var report: Report {
    var built: [Name: [[UInt8]]] = [:]
    for step in plan.steps.values where step.sendsSecrets && step.answer != nil {
      for (name, path) in step.node.secrets.authorities where built[name] == nil {
        built[name] = step.node.secrets.bytes(of: path).map(Self.keys)
      }
    }
    var report = Report()
    for node in plan.nodes {
      // A node that is down loses nothing, and neither does one without peers.
      guard let answer = plan.survey?[node.name], plan.survey?.state(of: node).state == .ready,
        node.groups.contains(where: { $0.voters.count > 1 })
      else { continue }
      for (name, path) in node.secrets.authorities {
        guard let new = built[name], let old = answer.certificates[path].map(Self.keys),
          !new.prefix(1).allSatisfy(old.contains) || !old.prefix(1).allSatisfy(new.contains)
        else { continue }
        let step = new.prefix(1).allSatisfy(old.contains) ? "sign" : "trust"
        built[name] = nil
        report.merge(
          node.finding(
            RolloutRules.distrust,
            "and the updated nodes would not trust each other's certificates of CA \(name)",
            help:
              "run `\(next.command("secrets", "--rotate", name.description, "--step", step))`, and deploy each step "
              + "of the rotation before the next; to replace the CA at once, stop the services on all nodes first"
          ))
      }
    }
    return report
  }

  /// What identifies the CAs of a file. A CA keeps its key when its certificate is renewed.
  private static func keys(_ pem: [UInt8]) -> [[UInt8]] {
    CertificateFacts.all(in: pem).map { $0.keyIdentifier ?? Array($0.fingerprint.description.utf8) }
  }
}
