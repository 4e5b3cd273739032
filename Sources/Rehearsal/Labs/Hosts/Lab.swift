public import Diagnostics
public import FleetModel
internal import Host

/// A fleet's hosts on this machine, in a network without a way out. Its scripts and all that it knows are in one directory.
public struct Lab: Sendable {
  /// The variable that tells a program in a lab's network the lab's directory.
  public static let variable: String = "IMAGEGEN_LAB"

  /// Absolute.
  let directory: String

  /// The lab of a directory of results; it need not be up.
  public init(out: String) { self.init(directory: WorkingFolder().absolute(out) + "/.lab") }

  /// Takes the value of `variable`.
  public init(directory: String) { self.directory = directory }

  /// Where commands in the lab write their results.
  public var out: String { WorkingFolder().shown(directory + "/out") }
  /// Where they find their secrets.
  public var secrets: String { WorkingFolder().shown(directory + "/secrets") }

  /// The name of its fleet; `nil` unless it is up.
  public var fleet: String? { (try? call("keeper", toDo: "ask the lab")) == nil ? nil : text(of: "fleet") }

  /// Its hosts, in order of name.
  public var hosts: [Name] {
    let names: [Name] = ((try? HostFile.list(directory + "/hosts")) ?? []).compactMap { Name($0.name) }
    return names.filter { text(of: "hosts/\($0)/summary") != nil }.sorted()
  }

  /// The name of its fleet; a failure unless it is up.
  @discardableResult
  public func requireUp() throws(CommandFailure) -> String {
    if let fleet { return fleet }
    throw CommandFailure(
      status: .findings, message: "the lab is not up in \(directory)",
      help: "run `\(imagegen: .labUp)`, or go to the directory in which you have started it")
  }

  /// The hosts that words such as `NODE` or `FLEET/NODE` name.
  public func hosts(named words: [String]) throws(CommandFailure) -> [Name] {
    let (fleet, all): (String, [Name]) = (try requireUp(), hosts)
    return try words.map { word throws(CommandFailure) in
      if let host = all.first(where: { $0.description == word || "\(fleet)/\($0)" == word }) { return host }
      throw CommandFailure(
        status: .findings, message: "the lab has no host \(word)",
        help: "name one of: " + all.map(\.description).joined(separator: ", "))
    }
  }

  // MARK: Ways in

  /// The command that runs a program of this machine in the lab's network.
  public func visit(_ command: [String]) -> [String] { [control, "visit"] + command }

  /// The command that runs a program of a host, as at its console.
  public func console(of host: Name, _ command: [String]) -> [String] {
    [control, "console", host.description] + command
  }

  /// The address at which the operator reaches a host.
  public func address(of host: Name) -> String {
    String(text(of: "hosts/\(host)/addresses")?.prefix { $0 != "/" } ?? "")
  }

  /// What a host started with: `Debian 12 with curl`.
  public func system(of host: Name) -> String { text(of: "hosts/\(host)/system") ?? "" }

  /// The process that holds the lab's network, by its id on this machine.
  public var process: Int? { (try? call("keeper", toDo: "ask the lab")).flatMap { Int($0) } }

  /// A host's systemd, by its id on this machine; `nil` while it is off.
  public func process(of host: Name) -> Int? {
    (try? call("init_of", host.description, toDo: "ask \(host)")).flatMap { Int($0) }
  }

  // MARK: Power, cables and distance

  /// Starts those that are off, in order, and returns when all take logins.
  public func powerOn(_ hosts: [Name]) throws(CommandFailure) {
    for host in hosts { try call("power_on", host.description, toDo: "start \(host)") }
    for host in hosts { try call("await_login", host.description, toDo: "start \(host)") }
  }

  /// Without a shutdown.
  public func powerOff(_ hosts: [Name]) throws(CommandFailure) {
    try each(hosts, "power_off", toDo: "turn off")
  }

  /// A cable stays cut over reboots.
  public func cut(_ hosts: [Name]) throws(CommandFailure) { try each(hosts, "cut_cable", toDo: "cut off") }

  /// Undoes `cut`.
  public func mend(_ hosts: [Name]) throws(CommandFailure) { try each(hosts, "mend_cable", toDo: "connect") }

  /// Whether `cut` is in effect.
  public func isCut(_ host: Name) -> Bool { text(of: "hosts/\(host)/cut") != nil }

  /// The round trip between the operator and each host.
  public var latency: TimeSpan { TimeSpan(milliseconds: text(of: "latency").flatMap { Int($0) } ?? 0) }

  /// Changes `latency`.
  public func setLatency(_ time: TimeSpan) throws(CommandFailure) {
    try write("latency", "0")
    try call(
      "in_keeper", "delay", "\(time.milliseconds)", toDo: "delay the lab's packets",
      help: "check that you can read and write /dev/net/tun")
    try write("latency", "\(time.milliseconds)")
  }

  // MARK: Its directory

  var control: String { directory + "/control" }

  private func each(_ hosts: [Name], _ function: String, toDo action: String) throws(CommandFailure) {
    for host in hosts { try call("in_keeper", function, host.description, toDo: "\(action) \(host)") }
  }

  /// Runs a function of the scripts, and returns its output without the last line end.
  @discardableResult
  func call(_ words: String..., toDo action: String, help: String? = nil) throws(CommandFailure) -> String {
    let result: HostProgram.Result
    do throws(HostError) { result = try HostProgram.run([control] + words) } catch {
      throw .environment(error)
    }
    guard result.status != 0 else { return String(decoding: result.output.dropLast(), as: UTF8.self) }
    let lines: [Substring] = String(decoding: result.errors, as: UTF8.self).split(separator: "\n")
    throw CommandFailure(
      status: .environment, message: "cannot \(action): \(lines.first ?? "status \(result.status)")",
      help: help ?? "run `\(imagegen: .labDown)`, and see what the lab needs in docs/operating/lab.md")
  }

  /// A file of the directory; `nil` if it is missing.
  func text(of name: String) -> String? {
    (try? HostFile.read("\(directory)/\(name)", limit: 1 << 20)).map { String(decoding: $0, as: UTF8.self) }
  }

  func write(_ name: String, _ text: String, mode: UInt16 = 0o600) throws(CommandFailure) {
    let path: String = "\(directory)/\(name)"
    do throws(HostError) {
      try HostFile.makeDirectories(WorkingFolder.parent(of: path), mode: 0o700)
      try HostFile.write(Array(text.utf8), to: path, mode: mode)
    } catch {
      throw .environment(error)
    }
  }

  func delete(_ name: String) throws(CommandFailure) {
    do throws(HostError) {
      if try HostFile.status("\(directory)/\(name)") != nil {
        try HostFile.removeTree("\(directory)/\(name)")
      }
    } catch {
      throw .environment(error)
    }
  }

  /// Does the work while no other command adds or removes hosts.
  func locked(_ work: () throws(CommandFailure) -> Void) throws(CommandFailure) {
    try write(".gitignore", "*\n", mode: 0o644)
    let folder: HostFolder
    do throws(HostError) { folder = try HostFolder(directory) } catch { throw .environment(error) }
    try HostLock.hold("lock", in: folder, seconds: 2, refused: Self.failure, work)
  }

  private static func failure(of refusal: HostLock.Refusal) -> CommandFailure {
    switch refusal {
    case .host(let error): .environment(error)
    case .busy(let process):
      CommandFailure(
        status: .environment,
        message: "another command\(process.map { " (process \($0))" } ?? "") changes the lab",
        help: "wait for it to end")
    }
  }
}
