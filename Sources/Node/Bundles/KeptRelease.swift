public import Encodings

/// A release that a node can return to: an element of `imagegen-install releases --json`.
public struct KeptRelease: Hashable, Sendable {
  /// How many a node keeps besides the active one.
  public static let limit = 3

  public let id: String
  public let version: String
  public let sequence: Int
  /// See `BundleManifest.content`.
  public let content: String
  /// What returning to it does to units.
  public var plan = ReleasePlan()
  /// Paths of secrets that were replaced since it ran. It gets the new ones.
  public var replacedSecrets: [String] = []
  /// Paths of secrets that it needs and the active release does not have. They return as the node last had them.
  public var restoredSecrets: [String] = []
  /// One-way tasks that have run since.
  public var oneWayTasks: [String] = []
  /// See `InstallerStatus.directories`.
  public var directories: [String] = []
  /// Why the node would refuse to return to it.
  public var problem: String?

  public init(id: String, _ manifest: BundleManifest) {
    (self.id, version, sequence, content) = (id, manifest.version, manifest.sequence, manifest.content)
  }

  public var json: JSONValue {
    .object([
      "release": .string(id), "version": .string(version), "sequence": .integer(sequence),
      "content": .string(content), "restart": .strings(plan.restarts), "reload": .strings(plan.reloads),
      "stop": .strings(plan.stops), "replacedSecrets": .strings(replacedSecrets),
      "restoredSecrets": .strings(restoredSecrets), "problem": problem.map { .string($0) },
      "oneWayTasks": .strings(ifAny: oneWayTasks), "stayingPackages": .strings(ifAny: plan.stayingPackages),
      "stayingSettings": .strings(ifAny: plan.stayingSettings), "granted": .strings(ifAny: plan.granted),
      "revoked": .strings(ifAny: plan.revoked), "stayingLogins": .strings(ifAny: plan.stayingLogins),
      "commands": .strings(ifAny: plan.commands),
      "directories": .strings(ifAny: directories),
    ])
  }

  public init(_ json: JSONValue) {
    (id, version, sequence) = (json.text("release"), json.text("version"), json.number("sequence"))
    (content, oneWayTasks) = (json.text("content"), json.texts("oneWayTasks"))
    (replacedSecrets, restoredSecrets) = (json.texts("replacedSecrets"), json.texts("restoredSecrets"))
    directories = json.texts("directories")
    (plan, problem) = (ReleasePlan(json) ?? ReleasePlan(), json["problem"]?.text)
  }
}
