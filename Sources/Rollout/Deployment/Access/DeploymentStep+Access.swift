internal import Artifacts
internal import Bundles
internal import Encodings
internal import FleetAccess
internal import NodeConnections
internal import NodeDescriptions

extension DeploymentStep {
  /// The keys that gain access, each as `USER: FINGERPRINT COMMENT`.
  ///
  /// The installer has the last word on a node that has one, because it also sees the users' own keys.
  var grantedLogins: [String] { effect?.granted ?? access?.change?.grantedLogins ?? [] }

  /// The keys that lose access.
  var revokedLogins: [String] { effect?.revoked ?? access?.change?.revokedLogins ?? [] }

  /// The plan's remarks on who gains and loses access, on the commands that run, and on the services that end.
  var accessNotes: [String] {
    var notes = AccessChange.phrases(granted: grantedLogins, revoked: revokedLogins)
    notes += (effect?.stayingLogins ?? []).map {
      "keeps access as \($0), through that user's own authorized_keys"
    }
    notes += (effect?.commands ?? []).map { "runs `\(terminalSafe($0))`" }
    switch access {
    case .compared(let change):
      notes += [change.otherPorts].compactMap(\.self) + change.ports.map(\.description)
      notes +=
        change.endedServices.isEmpty ? [] : ["no longer runs " + change.endedServices.joined(separator: ", ")]
    case .unknown(let reason):
      notes.append(
        "\(reason), so the plan cannot say \(effect == nil ? "who gains or loses access" : "which ports open or close")"
      )
    case nil: break
    }
    return notes
  }

  /// The `ports` of the JSON plan, or `nil` if none changes.
  var portsJSON: JSONValue? {
    guard let ports = access?.change?.ports, !ports.isEmpty else { return nil }
    return .array(
      ports.map { change in
        .object([
          "port": .string("\(change.ports.transport) \(change.ports.text)"),
          "from": .string(change.formerCallers.description),
          "to": .string(change.nextCallers.description), "opens": .bool(change.opens),
          "closes": .bool(change.closes),
          "unprotected": .bool(change.losesProtection),
        ])
      })
  }

  /// Why the plan does not know who gains or loses access, or `nil` if it does.
  var reasonForUnknownAccess: String? { if case .unknown(let reason) = access { reason } else { nil } }
}
