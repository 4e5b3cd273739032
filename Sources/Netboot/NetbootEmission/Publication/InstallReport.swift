public import DiskGuard
public import FleetModel

/// What a node told the boot server: that its installation is on the disk.
public struct InstallReport: Hashable, Sendable {
  /// The node that says so.
  public var node: String
  /// The nonce that it was armed with.
  public var nonce: String
  /// The installation's own number; `nil` from images of former versions.
  var number: String?

  /// Makes a report.
  public init(node: String, nonce: String, number: String? = nil) {
    self.node = node
    self.nonce = nonce
    self.number = number
  }

  /// All reports in a log of HTTP requests: `… GET /report/NODE/installed?nonce=NONCE&number=NUMBER …`. Lines of anything
  /// else are passed over; what is said of a node that does not exist comes to nothing later.
  public static func all(in log: String) -> [InstallReport] {
    ReportLine.all(in: log).compactMap { line in
      guard line.what == "installed", let nonce = line["nonce"], BootState.isNonce(nonce) else { return nil }
      return InstallReport(
        node: line.node, nonce: nonce, number: line["number"].flatMap { DiskMark.isOrder($0) ? $0 : nil })
    }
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
    guard parts.count == 3, BootState.isNonce(parts[0]), Self.isOrder(parts[1]) else { return nil }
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

/// What a machine found on its disk when it booted.
public struct DiskReport: Hashable, Sendable {
  var mac: MACAddress
  var mark: DiskMark

  /// All of them in a log of HTTP requests: `… GET /report/NODE/fit?…&mac=MAC&…&mark=MARK …`.
  public static func all(in log: String) -> [DiskReport] {
    ReportLine.all(in: log).compactMap { line in
      guard line.what == "fit", let mac = line["mac"].flatMap(MACAddress.init),
        let mark = line["mark"].flatMap(DiskMark.init)
      else { return nil }
      return DiskReport(mac: mac, mark: mark)
    }
  }
}

extension BootPlan {
  /// Sets what a machine does; nothing where there is none of that name. What it was armed with is remembered.
  public mutating func set(_ state: BootState, of node: Name, in fleet: Name) {
    guard let index = index(of: node, in: fleet) else { return }
    machines[index].become(state)
  }

  /// Lets a machine's disk be wiped once.
  ///
  /// One that is armed already keeps its nonce, so that the report of an installation that is under way counts; unless its
  /// disk has said since that it was wiped by an order that this root does not know. The terms are always the new ones.
  ///
  /// - Parameter nonce: Makes one that no machine ever had.
  public mutating func arm<Failure>(
    _ node: Name, in fleet: Name, at time: Int? = nil, on terms: WipeTerms = WipeTerms(),
    nonce: () throws(Failure) -> String
  ) throws(Failure) {
    guard let index = index(of: node, in: fleet) else { return }
    let machine = machines[index]
    machines[index].terms = terms
    if machine.state.armedNonce != nil, machine.reported.map(machine.knows) ?? true { return }
    let fresh = try nonce()
    if let mark = machine.reported { machines[index].remember(mark.number, isInstalled: mark.isInstalled) }
    machines[index].become(.armed(nonce: fresh))
    machines[index].armedAt = time
  }

  /// Lets machines boot from their disks that reported so with a nonce they are or were armed with; returns their names.
  ///
  /// A report of a former nonce ends the present order too: that was given before the installation ended.
  public mutating func take(reports: [InstallReport]) -> [String] {
    var done: [String] = []
    for index in machines.indices {
      let machine = machines[index]
      if case .installed = machine.state { continue }
      let ended = reports.last { report in
        report.node == "\(machine.node)"
          && (report.nonce == machine.state.nonce || machine.former.contains("\(report.nonce.prefix(16))-"))
      }
      guard let ended else { continue }
      machines[index].become(.installed(nonce: ended.nonce))
      machines[index].former.removeAll { $0.hasPrefix(ended.nonce.prefix(16)) }
      machines[index].installation = ended.number
      done.append("\(machine.node)")
    }
    return done
  }

  /// Gives machines the states and orders that they have in another plan; those that it lacks may wipe nothing.
  public mutating func takeStates(of other: BootPlan) {
    for index in machines.indices {
      let machine = machines[index]
      if let same = other.machine(machine.node, in: machine.fleet) {
        machines[index].takeHistory(of: same)
      } else if machine.state.armedNonce != nil {
        machines[index].become(.discover)
      }
    }
  }

  /// Whether two plans differ in nothing but what their machines are to do.
  public func servesSame(as other: BootPlan) -> Bool {
    machines.map(\.withoutHistory) == other.machines.map(\.withoutHistory) && loaders == other.loaders
      && subnets == other.subnets && server == other.server && discovery == other.discovery
  }

  /// Keeps what disks said of themselves, for the next time that their machines are armed; whether anything is new.
  public mutating func take(disks reports: [DiskReport]) -> Bool {
    var isNew = false
    for report in Dictionary(reports.map { ($0.mac, $0) }, uniquingKeysWith: { $1 }).values.sorted(by: {
      $0.mac < $1.mac
    }) {
      for index in machines.indices
      where machines[index].cards.contains(where: { $0.mac == report.mac })
        && machines[index].reported != report.mark
      {
        machines[index].reported = report.mark
        isNew = true
      }
    }
    return isNew
  }
}

extension BootMachine {
  /// The machine as if it had never been armed or installed.
  public var withoutHistory: BootMachine {
    var machine = self
    (machine.state, machine.former) = (.discover, [])
    (machine.installation, machine.reported) = (nil, nil)
    (machine.armedAt, machine.system, machine.terms) = (nil, [], WipeTerms())
    return machine
  }

  /// Takes the state of the same node in another plan. An order to wipe is for the machine and the disks that were shown
  /// with it, so it ends when they are different ones.
  mutating func takeHistory(of other: BootMachine) {
    (state, former, armedAt, system) = (other.state, other.former, other.armedAt, other.system)
    (reported, installation, terms) = (other.reported, other.installation, other.terms)
    let isShown = disks.allSatisfy { disk in
      other.disks.contains { ($0.device, $0.serial, $0.isKept) == (disk.device, disk.serial, disk.isKept) }
    }
    // Former versions recorded no disks.
    let isRecorded = !other.disks.isEmpty || other.armedAt != nil
    let isSameMachine =
      Set(cards.map(\.mac)).isSubset(of: other.cards.map(\.mac)) && (uuid ?? other.uuid) == other.uuid
      && (serial ?? other.serial) == other.serial
    // `--wipe` names disks by the profile's names, which must still mean the same ones.
    let isRenamed = !terms.named.isEmpty && disks.map(\.device) != other.disks.map(\.device)
    if state.armedNonce != nil, isRecorded && !isShown || !isSameMachine || isRenamed { become(.discover) }
  }

  fileprivate mutating func become(_ state: BootState) {
    switch self.state {
    case .armed(let nonce) where nonce != state.nonce: remember(nonce, isInstalled: false)
    case .installed(let nonce?) where nonce != state.nonce:
      remember(installation ?? nonce, isInstalled: true)
      installation = nil
    default: break
    }
    self.state = state
    if state.armedNonce == nil { (armedAt, system, terms) = (nil, [], WipeTerms()) }
  }

  fileprivate func knows(_ mark: DiskMark) -> Bool {
    mark.nonce == state.nonce
      || former.contains { $0.hasPrefix(mark.nonce.prefix(16)) || $0.hasPrefix(mark.number) }
  }

  /// The command line has room for six.
  fileprivate mutating func remember(_ order: String, isInstalled: Bool) {
    let digits = String(order.prefix(16))
    former = Array((former.filter { !$0.hasPrefix(digits) } + [digits + (isInstalled ? "" : "-")]).suffix(6))
  }
}
