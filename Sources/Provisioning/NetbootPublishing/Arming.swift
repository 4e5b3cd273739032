internal import BootImages
internal import Diagnostics
internal import DiskGuard
internal import Encodings
internal import FleetModel
internal import NetbootEmission

/// Decides which of the published nodes get an order, and on which terms.
struct Arming {
  private struct Choice {
    let node: Node
    /// With what the root knows of it.
    let machine: BootMachine
    let ticket: OrderTicket
  }

  /// Installed machines that are not armed with the rest of their fleet.
  private(set) var spared: [String] = []
  private var choices: [Choice] = []
  private let request: PublishRequest

  /// Refuses what no image is needed for.
  static func check(_ request: PublishRequest, _ selected: PublishedNodes, _ view: RootView)
    throws(CommandFailure)
  {
    if view.rights.onlyPublishes { throw view.rights.refusal(to: "arm") }
    if !view.exists {
      guard request.isTrial else { throw LocalRoot.absence(of: shellWord(request.root)) }
      request.warn(
        "\(request.root) is not a PXE directory yet, so it knows of no installed machine; check --to")
    }
    let groups: [String] = Set(selected.fleets.flatMap(\.groups.keys).map(\.description)).union(
      view.plan.machines.flatMap(\.groups).map(\.description)
    ).sorted()
    if let word = request.interrupted.first(where: { !groups.contains($0) }) {
      throw .usage(
        "--interrupt \(word) names no group",
        help: groups.isEmpty
          ? "remove --interrupt \(word)" : "use one of these: " + groups.joined(separator: ", "))
    }
  }

  /// - Parameter plan: The root's plan with these nodes published in it.
  init(_ request: PublishRequest, _ selected: PublishedNodes, in plan: BootPlan) throws(CommandFailure) {
    self.request = request
    for node in selected.nodes.map(\.node) where request.isArming {
      guard let machine = plan.machine(node.name.value, in: node.fleet) else { continue }
      if machine.history.isInstalled, selected.wholeFleets.contains(node.fleet), !request.armsInstalled {
        spared.append(node.identity)
      } else {
        let given: OrderTicket? = request.tickets[node.identity]
        let ticket: OrderTicket = if let given { given } else { try OrderTicket(for: machine) }
        choices.append(Choice(node: node, machine: machine, ticket: ticket))
      }
    }
  }

  /// The orders if they are given now, by `FLEET/NODE`.
  func orders(at now: Int, installing systems: [String: [StoredFile]]) -> [String: Edition.Arming] {
    choices.reduce(into: [:]) { orders, choice in
      var order: BootOrder = choice.machine.nextOrder(nonce: choice.ticket.nonce, at: now)
      (order.terms, order.hasChosenLifetime) = (terms(of: choice, at: now), true)
      order.system = systems[choice.node.identity] ?? []
      orders[choice.node.identity] = Edition.Arming(order: order, shown: choice.ticket.standing)
    }
  }

  /// The same as the operator is shown them.
  func machines(at now: Int, installing systems: [String: [StoredFile]]) -> [ArmedMachine] {
    choices.map {
      ArmedMachine(
        $0.node, on: terms(of: $0, at: now), wasInstalled: $0.machine.history.isInstalled,
        installsItself: systems[$0.node.identity] != nil, secrets: request.secrets)
    }
  }

  /// What new orders lack of those that they replace.
  var notes: [String] {
    choices.flatMap { choice in
      terms(of: choice, at: 0).dropped(from: choice.machine.order?.terms ?? WipeTerms()).map {
        "\(choice.node.identity) was armed with \($0), which its new pending installation lacks; repeat the option to keep that"
      }
    }
  }

  private func terms(of choice: Choice, at now: Int) -> WipeTerms {
    request.wipe.terms(for: choice.node, now: now, standard: BootOrder.defaultLifetime)
  }
}
