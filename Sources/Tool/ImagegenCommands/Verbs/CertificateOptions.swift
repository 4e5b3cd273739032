internal import CommandLineKit
internal import Diagnostics
internal import FleetModel
internal import SecretKeeping
internal import SecretStore

/// The options of `secrets` that concern certificates.
extension CertificateChoices {
  init(_ arguments: ParsedArguments, fleet: Fleet) throws(CommandFailure) {
    self.init()
    if let one = ["check", "release-key"].first(where: arguments.flag),
      let other = ["renew", "new-keys", "client", "rotate"].first(where: arguments.flag)
    {
      throw .usage("--\(one) cannot be combined with --\(other)", help: "remove one of them")
    }
    guard arguments.flag("rotate") == arguments.flag("step") else {
      throw .usage("--rotate and --step must be used together", help: "begin with --rotate CA --step trust")
    }
    if arguments.flag("ca"), !arguments.flag("client") {
      throw .usage("--ca needs --client", help: "add --client NAME")
    }
    (renewsAll, replacesKeys) = (arguments.flag("renew"), arguments.flag("new-keys"))
    for word in arguments.values("client") {
      guard let name = Name(word) else {
        throw .usage("--client needs a name of lower-case letters, digits and hyphens, not \(word)")
      }
      clients.append(
        (name, try Self.authority(arguments.value("ca"), of: fleet).name.value))
    }
    if let step = arguments.value("step").flatMap(RotationStep.init) {
      rotation = (try Self.authority(arguments.value("rotate"), of: fleet), step)
    }
  }

  /// The values of `--ca-key [CA=]FILE`.
  static func offlineKeys(_ arguments: ParsedArguments, of fleet: Fleet) throws(CommandFailure)
    -> [(authority: Authority, path: String)]
  {
    if arguments.flag("release-key") { try arguments.refuse(["ca-key"], in: "--release-key") }
    let offline = fleet.authorities.values.filter(\.isOffline)
    return try arguments.values("ca-key").map { word throws(CommandFailure) in
      let parts = word.split(separator: "=", maxSplits: 1).map(String.init)
      let name = parts.count == 2 ? Name(parts[0]) : nil
      let meant = offline.filter { $0.name.value == name ?? $0.name.value }
      guard meant.count == 1 else {
        throw .usage(
          "--ca-key needs one offline CA, and \(fleet.name.value) has \(meant.count)\(name.map { " named \($0)" } ?? "")",
          help: "write --ca-key CA=FILE for a CA that has `offline: true` in fleet.yaml")
      }
      return (meant[0], name == nil ? word : parts[1])
    }
  }

  /// - Parameter word: `nil` for the only one.
  private static func authority(_ word: String?, of fleet: Fleet) throws(CommandFailure) -> Authority {
    let found = fleet.authorities.values.filter { word == nil || $0.name.value.description == word }
    if found.count == 1 { return found[0] }
    let names = fleet.authorities.keys.map(\.description).sorted()
    throw .usage(
      word.map { "\(fleet.name.value) has no CA named \($0)" }
        ?? "--client needs --ca: \(fleet.name.value) has \(names.count) CAs",
      help: names.isEmpty
        ? "declare one under authorities in fleet.yaml" : "use one of: " + names.joined(separator: ", "))
  }
}
