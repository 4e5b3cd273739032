internal import FleetModel

/// What a root knows to be on a machine's disk. Only reports and `boot installed` change its content.
public struct DiskHistory: Hashable, Sendable {
  public enum Content: String, Sendable {
    case unknown
    /// An installation has begun to wipe it.
    case unfinished
    case installed
  }

  public internal(set) var content: Content = .unknown
  /// The number of that installation, or the first 16 digits of its nonce.
  public internal(set) var installation: String?
  /// The first 16 digits of that installation's nonce, by which GRUB recognises its disks.
  var installationNonce: String?
  /// Whether `boot disarm` has sent it to the boot image although it is installed.
  var bootsImage: Bool = false
  /// Orders that the disk may have been wiped for before, the newest last: the first 16 digits of a nonce or of an
  /// installation's own number, and a hyphen where that installation had not ended as far as anybody knows.
  var former: [String] = []
  /// The cards to which the unfinished orders in `former` were served. Roots of 0.4.0 did not record them.
  var cardsByOrder: [String: [MACAddress]] = [:]
  /// What the disk had on it when the machine last reported.
  var reported: DiskMark?
  /// Cards that it had while it was installed. They still lead to the disk, as an older checkout may have named others.
  var formerCards: [MACAddress] = []

  public var isInstalled: Bool { content == .installed }
  /// Whether the disk itself has said so, which it may to a root that did not install it.
  public var isMarkedInstalled: Bool { reported?.isInstalled == true }

  /// The command line has room for six.
  mutating func remember(_ order: String, isInstalled: Bool) {
    let digits: String = String(order.prefix(16))
    former = Array((former.filter { !$0.hasPrefix(digits) } + [digits + (isInstalled ? "" : "-")]).suffix(6))
    cardsByOrder = cardsByOrder.filter { former.contains($0.key + "-") }
  }

  /// The first 16 digits of each ended order whose installation may still be reported.
  var unfinishedOrders: [String] { former.filter { $0.hasSuffix("-") }.map { String($0.dropLast()) } }

  mutating func forgetUnfinishedOrder(_ digits: String) {
    former.removeAll { $0 == digits + "-" }
    cardsByOrder[digits] = nil
  }

  /// What an order that is given now may find on the disk.
  var known: [String] {
    var all: DiskHistory = self
    if let reported { all.remember(reported.number, isInstalled: reported.isInstalled) }
    if let installation { all.remember(installation, isInstalled: true) }
    return all.former
  }

  mutating func become(_ new: Content, by number: String? = nil, nonce: String? = nil) {
    installationNonce = nonce.map { String($0.prefix(16)) }
    if let installation { remember(installation, isInstalled: true) }
    (content, installation, bootsImage) = (new, number.map { String($0.prefix(16)) }, false)
  }
}

/// What a disk remembers of being wiped.
public struct DiskMark: Hashable, Sendable {
  var nonce: String
  var number: String
  var isInstalled: Bool

  /// `NONCE.NUMBER.STATE`, as machines report it.
  init?(_ text: String) {
    let parts = text.split(separator: ".").map(String.init)
    guard parts.count == 3, BootOrder.isNonce(parts[0]), Self.isOrder(parts[1]) else { return nil }
    (nonce, number, isInstalled) = (parts[0], parts[1], parts[2] == "installed")
  }

  var text: String { "\(nonce).\(number).\(isInstalled ? "installed" : "claimed")" }

  /// 16 hexadecimal digits, with a hyphen behind them or not.
  static func isOrder(_ text: String) -> Bool {
    let digits = text.hasSuffix("-") ? text.dropLast() : text[...]
    return digits.utf8.count == 16
      && digits.utf8.allSatisfy { (48...57).contains($0) || (97...102).contains($0) }
  }
}
