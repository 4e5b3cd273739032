public import Diagnostics
public import FleetModel

/// `--wipe` and `--expires`, as an operator has typed them.
public struct WipeRequest: Sendable {
  private let words: [String]
  /// Seconds; `nil` for never.
  public let lifetime: Int?
  private let hasLifetime: Bool

  /// An order that names no disk, and has no `--expires`.
  public init() { (words, lifetime, hasLifetime) = ([], nil, false) }

  /// - Parameter expires: A span of time, or `never`.
  public init(wipe words: [String], expires: String?) throws(CommandFailure) {
    (self.words, hasLifetime) = (words, expires != nil)
    lifetime = expires.flatMap { TimeSpan($0) }.map { $0.milliseconds / 1000 }
    guard let expires else { return }
    guard expires == "never" || (1...100 * 365 * 86400).contains(lifetime ?? 0) else {
      throw .usage(
        "--expires needs a span of time from one second to a hundred years, or never; not \(expires.debugDescription)",
        help: "write it in s, min, h or d, such as --expires 12h or --expires 30d")
    }
  }

  /// Refuses a word that names no disk of these nodes, or one that they keep.
  public func check(against nodes: [Node]) throws(CommandFailure) {
    for word in words {
      let found: [(node: Node, disk: DiskRequest.Disk)] = nodes.flatMap { node in
        node.machineDisks.filter { $0.isCalled(word) }.map { (node, $0) }
      }
      if let (node, disk) = found.first(where: { $0.disk.keep != nil }) {
        throw .usage(
          "--wipe \(word) names a disk that the profile of \(node.name.value) keeps",
          help: "remove --wipe \(word), or remove `keep` from the disk \(disk.name.value)")
      }
      guard found.isEmpty else { continue }
      let names: [Name] = Set(nodes.flatMap(\.machineDisks).filter { $0.keep == nil }.map(\.name.value))
        .sorted()
      throw .usage(
        "--wipe \(word) names no disk of \(nodes.count == 1 ? nodes[0].name.value.description : "these nodes")",
        help: names.isEmpty
          ? "remove --wipe \(word)"
          : "use a disk's name, serial number or device from the profile; the names are: "
            + names.map(\.description).joined(separator: ", "))
    }
  }

  /// The terms of an order that is given now.
  ///
  /// - Parameter standard: Its seconds without `--expires`.
  public func terms(for node: Node, now: Int, standard: Int? = nil) -> WipeTerms {
    WipeTerms(
      named: node.machineDisks.filter { $0.keep == nil && words.contains(where: $0.isCalled) }.map(
        \.name.value),
      validity: (hasLifetime ? lifetime : standard).map { now...now + $0 })
  }
}

extension DiskRequest.Disk {
  /// Whether an operator means it by this word: its name, serial number or device in the profile.
  public func isCalled(_ word: String) -> Bool {
    [name.value.description, expectedSerial, device.value.description].contains(word)
  }
}
