/// How much a change costs the running node, cheapest first: what `diff --fail-on` compares.
public enum ChangeClass: String, CaseIterable, Comparable, Sendable {
  /// Nothing that runs is interrupted.
  case content
  /// Units read their files again, and keep running.
  case reload
  /// Units are started, stopped or restarted.
  case restart
  /// The node is reached differently: a port, an address, the firewall, or who can log in.
  case port
  /// It takes effect at the next boot.
  case reboot
  /// It takes effect only with a new installation, which wipes the disks.
  case wipe

  public static func < (left: ChangeClass, right: ChangeClass) -> Bool {
    (allCases.firstIndex(of: left) ?? 0) < (allCases.firstIndex(of: right) ?? 0)
  }
}

/// What a change means for the node. The module that emits the changed part decides it.
///
/// Every value says something: a change that an emitter forgot cannot pass for one without effect.
public struct ChangeMeaning: Equatable, Sendable {
  /// Units that run before and after, and are interrupted.
  public private(set) var restarts: Set<String> = []
  /// Units that read their files again and keep running.
  public private(set) var reloads: Set<String> = []
  /// Units that the node did not have.
  public private(set) var starts: Set<String> = []
  /// Units that the node no longer has.
  public private(set) var stops: Set<String> = []
  /// Ports that become reachable, as `tcp 2381`.
  public private(set) var opens: Set<String> = []
  /// Ports that are no longer reachable.
  public private(set) var closes: Set<String> = []
  /// Ports that the firewall no longer closes, and where a program may still listen.
  public private(set) var unprotected: Set<String> = []
  /// What happens besides the lists of units and ports.
  public private(set) var remarks: [Remark] = []

  /// Something that happens, in words.
  public struct Remark: Equatable, Sendable {
    public let kind: ChangeClass
    public let words: String
    /// Whether the node does not notice it.
    public fileprivate(set) var isIdle: Bool = false
  }

  /// - Parameter words: What happens, as a clause without a subject: `reconfigures the firewall`.
  public init(_ kind: ChangeClass, _ words: String) {
    remarks = [Remark(kind: kind, words: words)]
  }

  private init() {}

  /// A file has other bytes, and the node does not notice.
  public static func idle(_ words: String) -> ChangeMeaning {
    var meaning = ChangeMeaning()
    meaning.remarks = [Remark(kind: .content, words: words, isIdle: true)]
    return meaning
  }

  /// A change whose effect is not known. It counts at least as a restart.
  ///
  /// - Parameter subject: What changes, such as the name of an option.
  public static func unclassified(_ subject: String, countingAs kind: ChangeClass = .restart) -> ChangeMeaning
  {
    let assumed = max(kind, .restart)
    return ChangeMeaning(
      assumed, "\(subject) changes: cannot be classified, and counts as \(assumed.rawValue)")
  }

  /// What happens in one class besides the lists of units and ports, without what the node does not notice.
  public func remarks(of kind: ChangeClass) -> [String] {
    remarks.filter { $0.kind == kind && !$0.isIdle }.map(\.words)
  }

  /// Units that start, stop, restart and reload; `nil` for none at all.
  public static func units(
    restarts: [String] = [], reloads: [String] = [], starts: [String] = [], stops: [String] = []
  ) -> ChangeMeaning? {
    var meaning = ChangeMeaning()
    meaning.restarts = Set(restarts)
    meaning.reloads = Set(reloads)
    meaning.starts = Set(starts)
    meaning.stops = Set(stops)
    return meaning.parts.isEmpty ? nil : meaning
  }

  /// Returns the same with a unit that reloads.
  public func reloading(_ unit: String) -> ChangeMeaning {
    var meaning = self
    meaning.reloads.insert(unit)
    return meaning
  }

  /// Ports that open, close and lose their rule; `nil` for none.
  public static func ports(opens: PortSet, closes: PortSet, unprotected: PortSet) -> ChangeMeaning? {
    var meaning = ChangeMeaning()
    meaning.opens = Set(opens.names)
    meaning.closes = Set(closes.names)
    meaning.unprotected = Set(unprotected.names)
    return meaning.parts.isEmpty ? nil : meaning
  }

  /// Data directories that no service of the node has any more; `nil` for none.
  public static func leaving(_ directories: [String]) -> ChangeMeaning? {
    all(directories.map { ChangeMeaning(.restart, "leaves the data in \($0) behind") })
  }

  /// All of them together; `nil` for none.
  public static func all(_ meanings: some Sequence<ChangeMeaning>) -> ChangeMeaning? {
    var meanings = meanings.makeIterator()
    guard var whole = meanings.next() else { return nil }
    var seen = Set(whole.remarks.map(\.words))
    while let next = meanings.next() {
      whole.restarts.formUnion(next.restarts)
      whole.reloads.formUnion(next.reloads)
      whole.starts.formUnion(next.starts)
      whole.stops.formUnion(next.stops)
      whole.opens.formUnion(next.opens)
      whole.closes.formUnion(next.closes)
      whole.unprotected.formUnion(next.unprotected)
      whole.remarks += next.remarks.filter { seen.insert($0.words).inserted }
    }
    return whole
  }

  /// Whether the node notices nothing of it.
  public var isIdle: Bool { parts.allSatisfy(\.isIdle) }

  /// The heaviest of all that it means.
  public var kind: ChangeClass { parts.map(\.kind).max() ?? .content }

  /// What happens, heaviest first. What interrupts nothing is left out beside what does.
  public var words: String {
    let parts = parts
    let kinds = ChangeClass.allCases.filter { ($0 > .reload) == (kind > .reload) }.reversed()
    return kinds.flatMap { kind in parts.filter { $0.kind == kind } }.map(\.words).joined(separator: "; ")
  }

  private var parts: [Remark] {
    let lists: [(ChangeClass, String, Set<String>)] = [
      (.port, "opens", opens), (.port, "closes", closes), (.port, "stops protecting", unprotected),
      (.restart, "restarts", restarts),
      (.restart, "starts", starts), (.restart, "stops", stops), (.reload, "reloads", reloads),
    ]
    return remarks
      + lists.filter { !$0.2.isEmpty }.map { kind, verb, names in
        Remark(kind: kind, words: "\(verb) \(names.sorted().joined(separator: ", "))")
      }
  }
}
