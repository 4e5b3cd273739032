public import Encodings
internal import NetbootEmission

/// Something that a boot server did for a machine.
public struct BootEvent: Hashable, Sendable {
  /// How far the machine is.
  public enum Step: String, Sendable {
    /// It has an address.
    case dhcp
    /// It has the program that its firmware loads.
    case ipxe
    /// It has a script.
    case script
    /// It has its kernel.
    case kernel
    /// It has an archive of its first root.
    case initrd
    /// It told something.
    case report
    /// It has something that nobody planned.
    case file
  }

  /// How far it is.
  public var step: Step
  /// The node as its profile calls it; `nil` for a machine that no profile knows.
  public var node: String?
  /// The card that it boots from; `nil` where the server does not say.
  public var mac: String?
  /// The address that it has; `nil` where it has none.
  public var address: String?
  /// What it asked for: a path below the root, or of a report what it says; `nil` of an address.
  public var path: String?
  /// How many bytes it was sent.
  public var bytes: Int?
  /// What is wrong; `nil` when all is well.
  public var problem: String?

  /// Makes an event.
  public init(
    _ step: Step, node: String?, mac: String? = nil, address: String? = nil, path: String? = nil,
    bytes: Int? = nil, problem: String? = nil
  ) {
    self.step = step
    self.node = node
    self.mac = mac
    self.address = address
    self.path = path
    self.bytes = bytes
    self.problem = problem
  }

  /// One line, for people.
  public var text: String {
    let who = node ?? mac ?? address ?? "-"
    let what = bytes.map { "\($0)" } ?? "-"
    let subject: String? = step == .report ? path.map(ReportText.summary) : path
    let words = [subject ?? address ?? "", problem.map { "(\($0))" } ?? ""].filter { !$0.isEmpty }
    return Self.column(who, 10) + Self.column(step.rawValue, 7)
      + String(repeating: " ", count: max(0, 11 - what.utf8.count))
      + what + "  " + words.joined(separator: "  ") + "\n"
  }

  private static func column(_ text: String, _ width: Int) -> String {
    text + String(repeating: " ", count: max(1, width - text.utf8.count))
  }

  /// One line, for programs.
  public var json: JSONValue {
    .object([
      "step": .string(step.rawValue), "node": node.map { .string($0) }, "mac": mac.map { .string($0) },
      "address": address.map { .string($0) }, "path": path.map { .string($0) },
      "bytes": bytes.map { .integer($0) }, "problem": problem.map { .string($0) },
    ])
  }
}
