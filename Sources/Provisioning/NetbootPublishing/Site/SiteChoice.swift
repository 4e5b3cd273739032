internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import NetbootEmission

/// Resolves `--http-port` and `--interface` against what the boot server has.
struct SiteChoice: Sendable {
  /// Each of these two stays as the PXE directory has it if it is `nil`.
  let httpPort: Int?
  let interfaces: [IPAddress]?

  /// Refuses options that cannot work with this server, before any image is built.
  init(for request: PublishRequest, in view: RootView) throws(CommandFailure) {
    httpPort = request.httpPort
    guard let words = request.interfaces else {
      interfaces = nil
      return
    }
    var addresses: Set<IPAddress> = []
    for word in words where words != ["none"] {
      addresses.formUnion(try Self.addresses(of: word, among: view.serverCards))
    }
    interfaces = addresses.sorted()
  }

  /// Returns whether the request changes which cards DHCP answers, also for machines that it does not name.
  func changesDHCP(of plan: BootPlan, for request: PublishRequest) -> Bool {
    (request.server ?? plan.server, request.dhcp ?? plan.dhcp, interfaces ?? plan.interfaces)
      != (plan.server, plan.dhcp, plan.interfaces)
  }

  /// An address need not be on this host, as a PXE directory can be copied to its server.
  private static func addresses(of word: String, among cards: [ServerCard]?) throws(CommandFailure)
    -> [IPAddress]
  {
    if let address = IPAddress(word), address.width == 32 { return [address] }
    guard let cards else {
      throw .usage(
        "--interface \(shellWord(word)) is no IPv4 address, and `ip` cannot list the boot server's cards",
        help: "give the card's address, or run `apt-get install iproute2` on the boot server")
    }
    let addresses = cards.filter { $0.name == word }.map(\.address)
    guard addresses.isEmpty else { return addresses }
    let choices = cards.map { "\($0.name) (\($0.address))" }.joined(separator: ", ")
    throw .usage(
      "the boot server has no card \(shellWord(word)) that is up and has an IPv4 address",
      help: "give the card's address" + (choices.isEmpty ? "" : ", or one of these names: " + choices))
  }
}
