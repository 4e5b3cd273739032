internal import Artifacts
internal import Bundles

/// What a build would change for one node: its own files, and for NixOS those of the flake.
public struct NodeChanges {
  /// A file that changes.
  public struct Entry {
    public enum Change: String {
      case added, removed, changed
    }

    /// Relative to the node's directory, or `flake/…`.
    public let path: String
    public let change: Change
    let meaning: ChangeMeaning

    /// What the change means, in words.
    public var words: String { meaning.words }
    /// One of `ChangeLimit.words`.
    public var kind: String { meaning.kind.rawValue }
  }

  /// A file of which nobody here can tell whether it changes. It has no class.
  public struct Unknown {
    public let path: String
    public let reason: String
  }

  /// What happens to the node as a whole.
  public enum Status: Equatable {
    case kept, added, removed
    /// The same machine had another name, given as `FLEET/NODE`.
    case renamed(from: String)

    public var formerName: String? { if case .renamed(let name) = self { name } else { nil } }
  }

  /// `FLEET/NODE`.
  public let node: String
  /// An added or removed node has a single entry, which stands for its whole directory.
  public let status: Status
  public internal(set) var entries: [Entry]
  public let notCompared: [Unknown]
  /// Devices of the node's disks.
  let disks: [String]
  let units: UnitTable
  /// Whether the former results lack a node that is not known to be new, so that nothing says what it runs today.
  public internal(set) var wasNeverBuilt: Bool = false

  public var reboots: Bool { entries.contains { $0.meaning.kind == .reboot } }
  /// Devices that the next installation wipes, where only that makes the change.
  public var wipes: [String] { entries.contains { $0.meaning.kind == .wipe } ? disks : [] }
  public var opens: [String] { union(\.opens) }
  public var closes: [String] { union(\.closes) }
  public var unprotected: [String] { union(\.unprotected) }
  /// Units that the node gets.
  public var starts: [String] { union(\.starts) }
  /// Units that the node loses.
  public var stops: [String] { union(\.stops) }
  /// Units that it has before and after, those included that systemd restarts because they require one that changes.
  public var restarts: [String] {
    let direct = Set(union(\.restarts))
    let files = units.units.filter { $0.startedNames.contains(where: direct.contains) }.map(\.name)
    return direct.union(units.effect(on: files).restarts).subtracting(starts + stops).sorted()
  }
  /// Units that read their files again and keep running.
  public var reloads: [String] {
    Set(union(\.reloads)).subtracting(restarts).sorted()
  }

  /// What else happens in one class.
  public func remarks(of limit: ChangeLimit) -> [String] { union { Set($0.remarks(of: limit.kind)) } }

  /// How many files change in each way, heaviest first, without those that are none.
  public var counts: [(kind: String, count: Int)] {
    ChangeClass.allCases.reversed().map { kind in
      (kind.rawValue, entries.count { $0.meaning.kind == kind })
    }.filter { $0.1 > 0 }
  }

  /// Whether a change is as heavy as the limit, or heavier.
  public func reach(_ limit: ChangeLimit) -> Bool { entries.contains { $0.meaning.kind >= limit.kind } }

  private func union(_ names: (ChangeMeaning) -> Set<String>) -> [String] {
    entries.reduce(into: Set()) { $0.formUnion(names($1.meaning)) }.sorted()
  }
}

/// The lightest change that counts, as a user names it.
public struct ChangeLimit: Sendable {
  /// From lightest to heaviest.
  public static let words = ChangeClass.allCases.map(\.rawValue)

  let kind: ChangeClass

  public var word: String { kind.rawValue }

  public init?(_ word: String) {
    guard let kind = ChangeClass(rawValue: word) else { return nil }
    self.kind = kind
  }
}
