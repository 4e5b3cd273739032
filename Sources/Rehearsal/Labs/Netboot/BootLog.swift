public import NetbootEmission
internal import FleetModel
internal import Encodings

/// What dnsmasq and nginx say, as events. It is they who know: what they were asked and how much of it they sent.
public struct BootLog: Sendable {
  /// What is served: it says which file is a kernel, and which machine an address belongs to.
  public var plan: BootPlan
  private let root: String
  /// Cards by the addresses that they were given.
  private var cards: [String: String] = [:]

  /// nginx's format of a line that `event(ofWeb:)` reads (ngx_http_log_module).
  public static let format = """
    {"from":"$remote_addr","method":"$request_method","request":"$request_uri","status":"$status","bytes":"$body_bytes_sent",\
    "done":"$request_completion"}
    """

  /// Begins with nothing said.
  ///
  /// - Parameter root: Where the tree is, as the servers know it.
  public init(plan: BootPlan, root: String) {
    self.plan = plan
    self.root = root
  }

  // MARK: dnsmasq

  /// What a line of dnsmasq's means; `nil` where it is of no interest.
  ///
  ///     dnsmasq-dhcp: 1017 DHCPACK(br0) 192.168.100.11 52:54:00:00:01:01 node01
  ///     dnsmasq-dhcp: 1018 DHCPDISCOVER(br0) 02:aa:00:00:00:01 ignored
  ///     dnsmasq-tftp: sent /srv/pxe/current/tftp/undionly.kpxe to 192.168.100.11
  ///     dnsmasq-tftp: file /srv/pxe/current/tftp/none not found for 192.168.100.11
  ///     dnsmasq-tftp: failed sending /srv/pxe/current/tftp/undionly.kpxe to 192.168.100.11
  public mutating func event(ofNames line: String, size: (String) -> Int?) -> BootEvent? {
    guard let colon = line.firstRange(of: ": ") else { return nil }
    // The root's path may contain spaces.
    let words = line[colon.upperBound...].replacing(root + "/", with: "/").split(separator: " ").map(
      String.init)
    if line.hasPrefix("dnsmasq-dhcp") { return lease(words) }
    guard line.hasPrefix("dnsmasq-tftp"), let address = words.last else { return nil }
    let path = words.first { $0.hasPrefix("/") }.map { String($0.dropFirst()) }
    if words.first == "sent", let path {
      return event(step(of: path), at: address, path: path, bytes: size(path))
    }
    if words.first == "file", words.contains("not") {
      if let path, Self.isOptional(path) { return nil }
      return event(.ipxe, at: address, path: path, bytes: 0, problem: "not found")
    }
    if words.first == "failed", let path {
      return event(.ipxe, at: address, path: path, problem: "the machine does not answer")
    }
    return nil
  }

  private mutating func lease(_ words: [String]) -> BootEvent? {
    guard words.count >= 3 else { return nil }
    if words[1].hasPrefix("DHCPACK("), words.count >= 4 {
      cards[words[2]] = words[3]
      return BootEvent(.dhcp, node: node(ofCard: words[3]), mac: words[3], address: words[2])
    }
    if words[1].hasPrefix("DHCPDISCOVER("), words.last == "ignored" {
      return BootEvent(.dhcp, node: nil, mac: words[2], problem: "no published machine has this MAC address")
    }
    if words[1].hasPrefix("DHCPNAK("), words.count >= 4 {
      return BootEvent(
        .dhcp, node: node(ofCard: words[3]), mac: words[3],
        problem: words.dropFirst(4).joined(separator: " "))
    }
    return nil
  }

  /// What the signed shim and GRUB ask for in case it is there: revocations, certificates, lists of modules.
  private static func isOptional(_ path: String) -> Bool {
    let name = path.split(separator: "/").last ?? ""
    return name.hasPrefix("revocations") || name.hasPrefix("shim_certificate") || name.hasSuffix(".lst")
  }

  // MARK: nginx

  /// What a line of nginx's in `format` means; `nil` for others, and where a size alone was asked for.
  public func event(ofWeb line: String) -> BootEvent? {
    guard let json = try? JSONReader.parse(Array(line.utf8)), let address = json["from"]?.text,
      json["method"]?.text != "HEAD", let request = json["request"]?.text,
      let status = json["status"]?.text.flatMap(Int.init),
      let bytes = json["bytes"]?.text.flatMap(Int.init)
    else { return nil }
    let path = request.hasPrefix("/") ? String(request.dropFirst()) : request
    // A waiting machine asks for its orders every ten seconds, and says that it is still there.
    if path.hasSuffix("?order") || path.contains("/waiting?") { return nil }
    if path.hasPrefix("report/") {
      return event(.report, at: address, path: String(path.dropFirst(7)), bytes: bytes)
    }
    var problem: String?
    if status != 200 {
      problem = status == 404 ? "not found" : "status \(status)"
    } else if json["done"]?.text != "OK" {
      problem = "interrupted"
    }
    return event(step(of: path), at: address, path: path, bytes: bytes, problem: problem)
  }

  private func step(of path: String) -> BootEvent.Step {
    if path.hasSuffix(".ipxe") || path.hasSuffix(".cfg") { return .script }
    for machine in plan.machines {
      // By TFTP the store is below the generation.
      if path.hasSuffix(machine.kernel.path) { return .kernel }
      if machine.initrds.contains(where: { path.hasSuffix($0.file.path) }) { return .initrd }
    }
    return path.contains("/tftp/") || path.contains("/efi/") ? .ipxe : .file
  }

  // MARK: Who

  private func event(
    _ step: BootEvent.Step, at address: String, path: String?, bytes: Int? = nil, problem: String? = nil
  ) -> BootEvent {
    BootEvent(
      step, node: node(at: address), mac: cards[address], address: address, path: path, bytes: bytes,
      problem: problem)
  }

  private func node(ofCard mac: String) -> String? {
    guard let mac = MACAddress(mac) else { return nil }
    return plan.machines.first { $0.cards.contains { $0.mac == mac } }.map { "\($0.node)" }
  }

  private func node(at address: String) -> String? {
    if let mac = cards[address], let node = node(ofCard: mac) { return node }
    guard let address = IPAddress(address) else { return nil }
    return plan.machines.first { $0.cards.contains { $0.address == address } }.map { "\($0.node)" }
  }
}
