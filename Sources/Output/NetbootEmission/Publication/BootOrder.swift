internal import Digests
public import DiskGuard
internal import FleetModel

/// The permission to wipe a machine once.
public struct BootOrder: Hashable, Sendable {
  /// The seconds for which an order waits, unless `--expires` says otherwise.
  public static let defaultLifetime: Int = 86400

  /// 32 hexadecimal digits.
  public let nonce: String
  /// When it was given, in seconds since 1970; `nil` in the earliest roots.
  public let time: Int?
  /// What the disk may have from before. A disk with anything else was installed since, by another server or by a later
  /// state of this root.
  let known: [String]
  public var terms: WipeTerms = WipeTerms()
  /// Whether its lifetime was chosen, if only as `--expires never`. Stored orders may lack one that nobody has chosen.
  public var hasChosenLifetime: Bool = true
  /// Whether the machine has begun to obey it. It may then always begin again.
  public internal(set) var isClaimed: Bool = false
  /// What the machine installs by itself: `install.cpio`, then the files that this names by digest.
  public var system: [StoredFile] = []

  /// For the kernel's command line.
  public var words: [String] {
    ["imagegen.nonce=\(nonce)"] + (known.isEmpty ? [] : ["imagegen.former=" + known.joined(separator: ",")])
      + terms.words + system.prefix(1).map { "imagegen.install=\($0.digest)" }
  }

  /// Whether it would wait for ever, although nobody has asked for that.
  public var lacksExpiry: Bool { !hasChosenLifetime && !isClaimed && terms.validity == nil }

  public func hasLapsed(at now: Int) -> Bool {
    !isClaimed && terms.validity.map { $0.upperBound < now } == true
  }

  fileprivate func knows(_ mark: DiskMark) -> Bool {
    mark.nonce == nonce || known.contains { $0.hasPrefix(mark.nonce.prefix(16)) || $0.hasPrefix(mark.number) }
  }

  /// Whether a text is a nonce: 32 hexadecimal digits, lower case.
  static func isNonce(_ text: String) -> Bool {
    text.utf8.count == 32 && text.utf8.allSatisfy { (48...57).contains($0) || (97...102).contains($0) }
  }
}

extension BootPlan {
  /// Gives the default lifetime to each order that lacks an expiry, and returns the machines of those orders.
  public mutating func addMissingExpiries(at now: Int) -> [BootMachine] {
    let indices = machines.indices.filter { machines[$0].order?.lacksExpiry == true }
    for index in indices {
      machines[index].order?.terms.validity = now...now + BootOrder.defaultLifetime
      machines[index].order?.hasChosenLifetime = true
    }
    return indices.map { machines[$0] }
  }
}

extension BootMachine {
  /// The order that arming gives it, still without new terms.
  ///
  /// One that is armed already keeps its nonce, so that the report of an installation that is under way counts; unless its
  /// disk has said since that it was wiped by an order that this root does not know.
  public func nextOrder(nonce: String, at time: Int) -> BootOrder {
    if let order, history.reported.map(order.knows) ?? true { return order }
    var unarmed: BootMachine = self
    unarmed.endOrder()
    return BootOrder(nonce: nonce, time: time, known: unarmed.history.known)
  }

  public mutating func give(_ new: BootOrder) {
    if order?.nonce != new.nonce { endOrder() }
    order = new
  }

  /// The nonce is remembered, as the machine may have booted with it, and report its installation later.
  public mutating func endOrder() {
    if let order {
      history.remember(order.nonce, isInstalled: false)
      history.cardsByOrder[String(order.nonce.prefix(16))] = cards.map(\.mac)
    }
    order = nil
  }

  /// An operator's word in place of the machine's report.
  public mutating func markInstalled() {
    // The claim of an order clears the former nonce. Without a claim, the disks are as they were.
    let nonce = history.installationNonce ?? order?.nonce
    history.become(.installed, by: order?.nonce ?? history.installation, nonce: nonce)
    order = nil
  }

  /// Lets an installed machine boot the image, as for a repair.
  public mutating func holdInImage() { history.bootsImage = history.isInstalled }

  /// Its state as an operator has seen it, who agrees to an order for that state alone.
  public var standing: String {
    [history.content.rawValue, history.installation, order?.nonce, order.map { "\($0.isClaimed)" }]
      .map { $0 ?? "-" }.joined(separator: " ")
  }
}
