public import BootRoots
public import Host
internal import NetbootEmission

/// A network of QEMU's that a lab is on: machines that name the same group meet there.
public struct LabSegment: Hashable, Sendable {
  /// The multicast group.
  public var group: String
  /// Its port.
  public var port: UInt16
  /// The host's address that it is joined on.
  public var local: String

  /// Reads `GROUP:PORT`.
  public init(_ word: String, local: String) throws(LabError) {
    let parts = word.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
    guard parts.count == 2, let port = UInt16(parts[1]), port > 0 else {
      throw .input("\(word) is not of the form GROUP:PORT", help: "use 230.0.0.1:1234, as vm/launch does")
    }
    self.init(group: parts[0], port: port, local: local)
  }

  /// Makes a segment.
  public init(group: String, port: UInt16, local: String) {
    self.group = group
    self.port = port
    self.local = local
  }
}

/// A boot server at work: its two children, what they do as events, and what is served.
public struct BootService: ~Copyable {
  /// What happened.
  public enum Happening: Sendable {
    /// A machine was sent something.
    case event(BootEvent)
    /// A program that runs beside the servers wrote a line, or ended: `nil`.
    case machine(name: String, line: String?)
    /// Another generation serves from now on.
    case generation
    /// Somebody wants this program to end.
    case ended
    /// Time is up, and nothing happened.
    case quiet
  }

  /// What is served.
  private(set) var root: ServedRoot
  /// The network card that is served.
  public let card: String
  /// The server's address there.
  public let address: String
  /// The children; others may be started beside the servers.
  public var children: ChildProcesses
  private var servers: BootServers
  private var log: BootLog
  private let names: HostWriter
  /// The servers that were ended so that they read their configuration again.
  private var restartingServers: Set<String> = []

  /// The number of the generation that serves.
  public var generation: Int { root.generation }
  /// The root's directory, as a whole path.
  public var path: String { root.path }
  public var requestLog: String { servers.logs + "/http.log" }
  /// The boot server's address that machines were published with.
  public var publishedServer: String? { root.plan.server }

  /// Starts the servers over a root.
  ///
  /// - Parameters:
  ///   - path: The root's directory.
  ///   - logs: A directory for logs and leases; the root's own where there is none.
  ///   - interface: The network interface; `nil` for the one with an address in a published network.
  ///   - address: The address that it must have; `nil` for any in a published network.
  ///   - segment: A network of QEMU's to serve instead, from a network of this thread's own.
  public init(
    from path: String, logs: String?, interface: String?, address: String?, segment: LabSegment?
  ) throws(LabError) {
    let root = try LabError.host { () throws(HostError) in try ServedRoot(path) }
    guard segment == nil || root.plan.dhcp == .own else {
      throw .input(
        "\(path) was published with --dhcp \(root.plan.dhcp.rawValue), but a segment has no other DHCP server",
        help: "publish with --dhcp own, or use --interface on a network with a DHCP server")
    }
    let logs = try LabError.host { () throws(HostError) in
      try logs.map { path throws(HostError) in try RootReading.absolute(path) }
    }
    try self.init(
      root: root, logs: logs ?? root.path + "/state/serve", interface: interface, address: address,
      segment: segment)
  }

  /// Starts the servers.
  ///
  /// - Parameters:
  ///   - logs: A folder for logs and leases.
  ///   - interface: The card; `nil` for the one with an address in a published network.
  ///   - address: The address that it must have; `nil` for any in a published network.
  ///   - segment: A network of QEMU's to serve instead, from a network of this thread's own.
  ///   - isInside: Whether this thread is in that network already, and the segment is there too.
  public init(
    root: ServedRoot, logs: String, interface: String?, address: String?, segment: LabSegment?,
    isInside: Bool = false
  ) throws(LabError) {
    var children = try LabError.host { () throws(HostError) in try ChildProcesses() }
    let place: (name: String, address: String, hasIPv6: Bool)
    if let segment {
      if !isInside { try LabNetwork.becomeRoot() }
      var cable = try LabError.host { () throws(HostError) in
        try HostCable(group: segment.group, port: segment.port, local: segment.local)
      }
      if !isInside { try LabNetwork.leave() }
      place = try LabNetwork.make(for: root, cable: &cable)
      children.carry(cable)
    } else {
      let found = try LabNetwork.find(interface, address: address, for: root)
      place = (found.name, found.address, false)
    }
    let servers = BootServers(root: root, card: place.name, logs: logs, advertises: place.hasIPv6)
    try servers.start(in: &children)
    names = try LabError.host { () throws(HostError) in
      let folder = try HostFolder(logs)
      try folder.removeTree("dnsmasq.log")
      return try folder.create("dnsmasq.log", mode: 0o644)
    }
    self.root = root
    self.servers = servers
    self.children = children
    (card, self.address) = (place.name, place.address)
    log = BootLog(plan: root.plan, root: root.path)
  }

  /// Waits until both servers serve.
  public mutating func wait(milliseconds: Int) throws(LabError) {
    var left = milliseconds
    while !servers.isReady {
      let event = try next { children throws(HostError) in try children.next(milliseconds: 100) }
      switch event {
      case .line(let member, let text): try hear(member, text)
      case .ended(let member, let status): throw servers.end(of: member, status: status)
      case .signal: throw .ended(program: "this program", status: 0, words: ["interrupted"])
      case .quiet:
        left -= 100
        guard left > 0 else { throw .noCard("the servers did not start") }
      }
    }
  }

  /// What happens next, within this time.
  public mutating func next(milliseconds: Int) throws(LabError) -> Happening {
    if try LabError.host({ () throws(HostError) in try root.update() }) {
      try followNewGeneration()
      if restartingServers.isEmpty { return .generation }
    }
    switch try next({ children throws(HostError) in try children.next(milliseconds: min(milliseconds, 500)) })
    {
    case .line(BootServers.names, let text):
      try hear(BootServers.names, text)
      let path = root.path
      if let event = log.event(ofNames: text, size: { (try? HostFile.status(path + "/" + $0))?.size }) {
        return .event(event)
      }
    case .line(BootServers.web, let text):
      try hear(BootServers.web, text)
      if let event = log.event(ofWeb: text) { return .event(event) }
    case .line(let name, let text): return .machine(name: name, line: text)
    case .ended(let member, _) where restartingServers.contains(member):
      restartingServers.remove(member)
      if member == BootServers.web {
        try servers.startWeb(in: &children)
      } else {
        try servers.startNames(in: &children)
      }
      if restartingServers.isEmpty { return .generation }
    case .ended(let member, let status):
      if [BootServers.names, BootServers.web].contains(member) {
        throw servers.end(of: member, status: status)
      }
      return .machine(name: member, line: nil)
    case .signal: return .ended
    case .quiet: break
    }
    return .quiet
  }

  /// Lets dnsmasq read the machines again, and ends each server whose configuration has changed.
  private mutating func followNewGeneration() throws(LabError) {
    let former = log.plan
    (log.plan, servers.root) = (root.plan, root)
    if !root.plan.hasSameWebSockets(as: former) { restartingServers.insert(BootServers.web) }
    if former.dhcp == .off {
      if !restartingServers.contains(BootServers.names) { try servers.startNames(in: &children) }
    } else if BootTree.needsRestart(from: former, to: root.plan) {
      restartingServers.insert(BootServers.names)
    } else {
      children.reload(BootServers.names)
    }
    for server in restartingServers { children.end(server) }
  }

  /// nginx writes its log itself.
  private mutating func hear(_ member: String, _ text: String) throws(LabError) {
    servers.hear(member, text)
    guard member == BootServers.names else { return }
    try LabError.host { () throws(HostError) in try names.write(Array("\(text)\n".utf8)) }
  }

  /// Ends all children.
  public mutating func stop() throws(LabError) {
    do throws(HostError) { try children.stop(seconds: 10) } catch { throw .host(error) }
  }

  private mutating func next(
    _ body: (inout ChildProcesses) throws(HostError) -> ChildProcesses.Event
  ) throws(LabError) -> ChildProcesses.Event {
    do throws(HostError) { return try body(&children) } catch { throw .host(error) }
  }
}
