internal import Diagnostics
public import FleetModel
public import SecretStore

extension StoreChange {
  /// Lets an operator open the store. The first one encrypts it.
  public func add(operator name: Name, key: OperatorKey) throws(SecretError) -> StoreOutcome {
    let isPlain = !store.isSealed
    return try apply { draft, identity throws(SecretError) in
      // A stale copy must not become everyone's store.
      let lacks = try isPlain ? identity.findings(ofIncomplete: draft) : Report()
      guard !lacks.hasErrors else { return StoreOutcome(report: lacks) }
      return try seal(draft) { sealing throws(SecretError) in try sealing.add(name, key: key) }
    }
  }

  /// Takes the store from an operator.
  public func remove(operator name: Name) throws(SecretError) -> StoreOutcome {
    try apply { draft, _ throws(SecretError) in
      if let person = try Operators(of: draft).current.first(where: { $0.name == name }) {
        try draft.write(Reach(of: secrets, draft).lines, as: .departure(of: person.removed))
      }
      return try seal(draft) { sealing throws(SecretError) in try sealing.remove(name) }
    }
  }

  /// Changes the sealing of a draft, and reports the errors that remain.
  func seal(_ draft: SecretFolder, _ change: (inout StoreSealing) throws(SecretError) -> Void)
    throws(SecretError)
    -> StoreOutcome
  {
    var sealing = StoreSealing(draft, of: secrets.fleet)
    try change(&sealing)
    return StoreOutcome(report: draft.findings(of: secrets.fleet).errors, notes: sealing.notes)
  }
}
