internal import FleetModel
internal import Host

/// A machine behind ipmitool. Results are read from standard output alone: standard error has noise even on success.
struct IPMISystem: ManagedSystem {
  private let login: BMCLogin
  private var cipher: Int

  /// Fails unless the BMC has the node's machine.
  init(proving login: BMCLogin) throws(BMCFailure) {
    (self.login, cipher) = (login, login.power.cipher ?? 17)
    let askForGUID: [String] = ["raw", "6", "0x37"]
    var guid: HostProgram.Result
    do throws(BMCFailure) { guid = try run(askForGUID) } catch {
      guard error.cause == .unsupported, login.power.cipher == nil else { throw error }
      cipher = 3
      guid = try run(askForGUID)
    }
    // A BMC may have neither. The chassis has a serial number too, which its machines share.
    let serial: String? = try run(["fru", "print", "0"]).output.lines.value(of: "Product Serial")
    let identity: MachineIdentity = MachineIdentity(
      uuid: SystemUUID(bytes: Self.bytes(in: guid.output.lines))?.swapped, serials: serial.map { [$0] } ?? [])
    guard identity.verdict(on: login.node) == .same else { throw identity.objection(for: login) }
  }

  func state() throws(BMCFailure) -> PowerState {
    let line: String = try demand(["chassis", "power", "status"]).last ?? ""
    guard let state = PowerState(rawValue: String(line.trimmingPrefix("Chassis Power is "))) else {
      throw BMCFailure(.other, "reports an unknown power state: \(login.quoted(line))")
    }
    return state
  }

  func send(_ signal: PowerSignal) throws(BMCFailure) {
    let word: String =
      switch signal {
      case .on: "on"
      case .shutDown: "soft"
      case .cut: "off"
      case .reset: "reset"
      }
    // ipmitool would send it again if the answer is lost.
    try demand(["chassis", "power", word], attempts: signal == .reset ? 1 : 2)
  }

  /// IPMI 2.0, boot option parameter 5. Not every BMC reports the bit that says whether the flags are valid.
  func bootOverride() throws(BMCFailure) -> BootOverride? {
    let flags: [UInt8] = Self.bytes(in: try demand(["raw", "0", "9", "5", "0", "0"])).compactMap {
      UInt8($0, radix: 16)
    }
    guard flags.count >= 4 else { throw BMCFailure(.other, "does not report its boot flags") }
    let devices: [UInt8: BootDevice] = [1: .network, 2: .disk]
    return devices[(flags[3] >> 2) & 15].map { BootOverride(device: $0, isLasting: flags[2] & 0x40 != 0) }
  }

  func checkBoot(from device: BootDevice) throws(BMCFailure) { _ = try bootOverride() }

  func overrideBoot(_ device: BootDevice?) throws(BMCFailure) {
    let word: String = device.map { $0 == .network ? "pxe" : "disk" } ?? "none"
    try demand(["chassis", "bootdev", word] + (login.node.firmware == .bios ? [] : ["options=efiboot"]))
  }

  private static func bytes(in lines: [String]) -> [String] {
    lines.flatMap { $0.split(separator: " ") }.map { String($0) }
  }

  @discardableResult
  private func demand(_ command: [String], attempts: Int = 2) throws(BMCFailure) -> [String] {
    let result: HostProgram.Result = try run(command, attempts: attempts)
    guard result.status != 0 else { return result.output.lines }
    let reason: String = result.errors.lines.last ?? ""
    throw BMCFailure(
      reason.contains("Node busy") ? .busy : .other,
      "refuses `\(command.joined(separator: " "))`: \(login.quoted(reason))")
  }

  /// Returns only if the BMC has answered the command, perhaps with a refusal.
  private func run(_ command: [String], attempts: Int = 2) throws(BMCFailure) -> HostProgram.Result {
    let power: PowerControl = login.power
    // Without -v, a wrong password and a dead BMC look the same.
    let options: [String] = [
      "-I", "lanplus", "-H", power.address.value.host, "-p", "\(power.port)", "-U", power.user.value, "-E",
      "-L", "OPERATOR", "-C", "\(cipher)", "-N", "\(4 / attempts)", "-R", "\(attempts)", "-v",
    ]
    return try login.inTurn { () throws(BMCFailure) -> HostProgram.Result in
      let result: HostProgram.Result = try ClientProgram.ipmitool.run(
        options + command, input: login.password + [10], for: login)
      if let failure = failure(in: result) { throw failure }
      return result
    }
  }

  private func failure(in result: HostProgram.Result) -> BMCFailure? {
    guard result.status != 0 else { return nil }
    let lines: [String] = result.errors.lines
    func line(_ signs: String...) -> String? {
      lines.first { line in signs.contains { line.contains($0) } }.map {
        login.quoted($0.trimmingPrefix("> "))
      }
    }
    if let reason = line("RAKP", "Set Session Privilege Level") { return login.refusal(reason) }
    // That step comes before the user is named, so no account has been tried.
    if let reason = line("open session response", "is not what we requested", "Unsupported cipher") {
      return BMCFailure(
        .unsupported, "opens no session with cipher suite \(cipher): \(reason)",
        help: "set `power.cipher` to a suite that is enabled on the BMC")
    }
    if let reason = line("Address lookup", "Unable to establish") { return .silent(reason) }
    // ipmitool is "unable" where nothing came, and gives the code of a refusal.
    let last: String = lines.last ?? ""
    let isLost: Bool =
      result.status > 128 || last.hasPrefix("Unable to") && !last.contains("rsp=")
      || last.hasPrefix("Error setting Chassis Boot") || last.hasSuffix("Timeout")
      || result.output.lines.contains { $0.contains("(No Response)") }
    return isLost ? .silent(login.quoted(result.output.lines.last?.trimmed ?? last)) : nil
  }
}
