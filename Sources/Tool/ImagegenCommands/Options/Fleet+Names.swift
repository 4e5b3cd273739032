internal import Diagnostics
internal import FleetModel

extension Fleet {
  /// Returns the quorum groups that the arguments name, or throws if the fleet lacks one of them.
  func resolveGroups(_ arguments: [String]) throws -> Set<Name> {
    let names = try arguments.map { argument in
      if let group = Name(argument), groups[group] != nil { return group }
      let known = groups.keys.map(\.description).sorted()
      throw CommandFailure(
        status: .findings, message: "\(name.value) has no quorum group \(argument)",
        help: known.isEmpty ? "remove the option" : "use one of: \(known.joined(separator: ", "))")
    }
    return Set(names)
  }

  /// Returns the secrets that the arguments name as `NAME` or `FLEET/NAME`, or throws if the fleet lacks one of them.
  func resolveSecrets(_ arguments: [String]) throws -> Set<Name> {
    let names = try arguments.map { argument in
      let secretName = unqualifiedName(argument)
      if let secret = Name(secretName), secrets[secret] != nil { return secret }
      let nearest = Suggestion.nearest(to: secretName, in: secrets.keys.map(\.description).sorted())
      throw CommandFailure(
        status: .findings, message: "\(name.value) has no secret \(argument)",
        help: nearest.map { "did you mean \($0)?" } ?? "use a name that fleet.yaml has under `secrets`")
    }
    return Set(names)
  }

  /// Returns a name in the form `FLEET/NAME`, whether or not it has this fleet's prefix already.
  func qualifiedName(_ argument: String) -> String { "\(name.value)/" + unqualifiedName(argument) }

  /// Returns a name without this fleet's prefix `FLEET/`.
  func unqualifiedName(_ argument: String) -> String { String(argument.trimmingPrefix("\(name.value)/")) }
}
