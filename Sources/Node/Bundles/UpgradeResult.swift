public import Encodings

/// What an upgrade has done to the packages of a node: `imagegen-install upgrade --json`.
public struct UpgradeResult: Hashable, Sendable {
  /// A package and two of its versions.
  public struct Package: Hashable, Sendable {
    public var name: String
    /// `nil` if it was not installed.
    public var from: String?
    public var to: String
    /// Whether `apt-mark hold` keeps it at `from`.
    public var isHeld: Bool

    public init(name: String, from: String?, to: String, isHeld: Bool = false) {
      (self.name, self.from, self.to, self.isHeld) = (name, from, to, isHeld)
    }

    /// `haproxy 2.6.12-1 -> 2.6.12-2`.
    public var text: String { "\(name) \(from ?? "(new)") -> \(to)" + (isHeld ? " (held)" : "") }

    var json: JSONValue {
      .object([
        "name": .string(name), "from": from.map { .string($0) }, "to": .string(to),
        "held": isHeld ? .bool(true) : nil,
      ])
    }

    init(_ json: JSONValue) {
      self.init(
        name: json.text("name"), from: json["from"]?.text, to: json.text("to"),
        isHeld: json["held"] == .bool(true))
    }
  }

  public var upgraded: [Package] = []
  /// Packages that stay at `from` although apt knows of `to`.
  public var keptBack: [Package] = []
  /// Repositories of the release that a node without a way to them has gone without.
  public var unread: [String] = []

  public init() {}

  public var json: JSONValue {
    .object([
      "upgraded": .array(upgraded.map { $0.json }), "keptBack": .array(keptBack.map { $0.json }),
      "unread": .strings(ifAny: unread),
    ])
  }

  /// `nil` for what is not such a result.
  public init?(_ json: JSONValue) {
    guard let upgraded = json["upgraded"]?.elements, let kept = json["keptBack"]?.elements else { return nil }
    (self.upgraded, keptBack) = (upgraded.map { Package($0) }, kept.map { Package($0) })
    unread = json.texts("unread")
  }
}
