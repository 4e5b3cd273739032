public import Diagnostics
internal import Digests
internal import Encodings
internal import FleetModel
public import NetbootEmission

/// What a proof is about: all that decides over a machine's boot with a firmware, and nothing that does not. The same
/// machine in another root or generation, armed or not, is the same subject; another kernel, word or loader is not.
public struct BootSubject: Sendable {
  /// How the machine boots, as `simulate` and `prove` call it.
  public let firmware: String
  /// The machine.
  @Indirect public private(set) var machine: BootMachine
  /// SHA-256 in hexadecimal digits.
  public let digest: String
  /// What a root serves that serves this machine alone, not armed.
  public let plan: BootPlan

  /// Makes the subject of a machine of a plan.
  public init(_ machine: BootMachine, of plan: BootPlan, firmware: String) {
    self.firmware = firmware
    self.machine = machine
    var own = BootPlan()
    // What was wiped and installed is in the command line, and decides nothing else about a boot.
    own.machines = [machine.withoutHistory]
    own.machines[0].groups = []
    own.machines[0].wiring = nil
    let addresses = machine.cards.compactMap(\.address)
    let subnets: [BootSubnet] = plan.subnets.filter { addresses.contains(where: $0.block.contains) }
    let fleet: Name? = subnets.first { $0.fleet == machine.fleet }?.fleet
    own.subnets = subnets.filter { $0.fleet == fleet }
    for index in own.subnets.indices { own.subnets[index].fleet = nil }
    // No test starts MokManager, so adding it keeps the stored proofs valid.
    own.loaders = plan.loaders.filter { $0.key != GRUBTree.mokManager }
    own.server = plan.server
    own.httpPort = plan.httpPort
    own.interfaces = plan.interfaces
    let texts = BootTree.testedTexts(of: own)
    let document = JSONValue.object([
      "firmware": .string(firmware), "plan": own.json,
      "texts": .object(
        texts.map { JSONValue.Member($0.path, .string(SHA256.digest(of: Array($0.text.utf8)).description)) }),
    ])
    self.plan = own
    digest = SHA256.digest(of: document.sorted.compact).description
  }

  /// Where a root keeps the proof, below the root.
  public var path: String { "\(Self.folder)/\(digest).json" }

  /// Where a root keeps all proofs.
  public static let folder = "state/proofs"

  /// Where a generation keeps it, below the generation.
  public var published: String { "proof/\(machine.fleet)-\(machine.node)-\(firmware).json" }
}
