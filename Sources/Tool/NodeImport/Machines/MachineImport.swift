public import Diagnostics
internal import FleetModel
internal import FleetRules
internal import NetbootEmission
public import NetbootPublishing
internal import Profiles

/// `import discovered`.
extension FleetImport {
  public mutating func read(machinesOf view: RootView, _ choices: DiscoveryChoices) throws(CommandFailure) {
    let found: Discoveries = Discoveries(in: view, for: context.fleet.name.value)
    if found.sightings.isEmpty {
      notes.append(
        "the PXE directory has no report of a machine that is not installed; check that `imagegen boot reports` reads its server's log"
      )
    }
    var (choices, nodes): (DiscoveryChoices, [NodeValues]) = (choices, [])
    let (taken, addressed): (Set<IPAddress>, Set<Name>) = (
      takenAddresses,
      Set(
        context.fleet.roster.filter { !$0.addresses.isEmpty || !$0.automatic.isEmpty }.map { $0.name.value })
    )
    for (text, seen, identity) in try machines(of: found, &choices) {
      let source: ValueSource = .machine(seen.mac)
      var values: [NodeValue] = identity + [NodeValue(key: .mac, words: ["\(seen.mac)"], source: source)]
      var address: IPAddress?
      if !addressed.contains(text.name) {
        address = try choices.nextAddress(for: text.name) { !taken.contains($0) && !found.uses($0) }
      }
      if text.former == nil, text[.memory] == nil, let memory = seen.smallMemory {
        values.append(NodeValue(key: .memory, words: [memory], source: source))
      }
      do throws(Diagnostic) {
        if let address {
          values.append(try NodeValue(.fixed(address, prefix: nil), in: networks, from: .option("addresses")))
        }
        values += try SystemDisk(node: text, seen: seen, wanted: choices.disk).values()
        if let value = values.first(where: { !$0.words.allSatisfy($0.key.accepts) }) {
          throw source.finding(
            ImportRules.unusableValue, "\(value.summary) is not \(value.key.expected)",
            help: "set \(value.key) in \(text.path) yourself")
        }
        nodes.append(NodeValues(name: text.name, source: source, values: values))
      } catch {
        findings.report.add(error)
      }
    }
    try add(nodes)
  }

  /// The latest report for each node, in order of name, with the first values of those that are new.
  private mutating func machines(of found: Discoveries, _ choices: inout DiscoveryChoices)
    throws(CommandFailure)
    -> [(NodeText, Sighting, [NodeValue])]
  {
    let profiles: ProfileSet = context.profiles
    var texts: [NodeText] = []
    for file in profiles.nodes {
      if let text = try open(file.name, roles: nil) { texts.append(text) }
    }
    guard !findings.report.hasErrors else { return [] }
    let matching: MachineMatching = MachineMatching(texts, found.sightings)
    var (machines, unknown): ([Name: (NodeText, Sighting, [NodeValue])], [Sighting]) = ([:], [])
    for seen in found.sightings {
      do throws(Diagnostic) {
        switch try matching.match(seen) {
        case .node(let text) where seen.time >= machines[text.name]?.1.time ?? .min:
          machines[text.name] = (text, seen, [])
        // A published one is a node of another checkout.
        case .unknown where !found.published.contains(seen.mac): unknown.append(seen)
        case .node, .unknown, .furtherCard: break
        }
      } catch {
        findings.report.add(error)
      }
    }
    if !choices.makesNodes, !unknown.isEmpty {
      let labels: [String] = unknown.map { "\($0.mac)" + ($0.serial.map { " (serial \($0))" } ?? "") }
      notes.append("no node matches \(labels.abridged(to: 10)); --name 'node%02d' makes new nodes")
    }
    for seen in unknown {
      guard let name = choices.nextName(where: { !profiles.has($0) }), let text = try open(name, roles: role)
      else { continue }
      if let twin = matching.twins(of: seen).first {
        findings.report.add(
          ValueSource.machine(seen.mac).finding(
            ImportRules.unclearMachine, "it has the serial number, the UUID and the disks of \(twin.mac)",
            help: "write a node's file with the `mac` of the interface that the machine is to boot from"))
      }
      machines[name] = (text, seen, matching.identity(of: seen) + [role].compactMap { $0 })
    }
    return machines.sorted { $0.key < $1.key }.map { $0.value }
  }

  private var takenAddresses: Set<IPAddress> {
    var taken: [IPAddress?] = context.fleet.roster.flatMap { $0.addresses }.map { $0.address.value }
    for network in networks {
      taken += [network.block?.value.base, network.block?.value.broadcast, network.gateway?.value]
      taken += (network.dns + network.routes.map { $0.gateway }).map { $0.value }
    }
    return Set(taken.compactMap { $0 })
  }
}
