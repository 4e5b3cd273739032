internal import Building
internal import Encodings

/// What `imagegen diff` says of each node, said once for the nodes that share it.
enum NodeEffects {
  static func changes(of nodes: [NodeChanges]) -> [Change] {
    let lists: [(kind: Change.Kind, verb: String, names: (NodeChanges) -> [String])] = [
      (.wipe, "wipes", { $0.wipes }), (.port, "opens", { $0.opens }), (.port, "closes", { $0.closes }),
      (.restart, "restarts", { $0.restarts }), (.restart, "starts", { $0.starts }),
      (.restart, "stops", { $0.stops }), (.reload, "reloads", { $0.reloads }),
    ]
    let listed = lists.flatMap { list in
      groups(of: nodes, list.names).map { nodes, names in
        let end = list.kind == .wipe ? " when the node is installed again" : ""
        return Change(list.kind, "\(own: list.verb) \(names: names)\(own: end)", [list.verb: .strings(names)])
          .on(nodes)
      }
    }
    let unprotected: [Change] = groups(of: nodes) { $0.unprotected }.map { nodes, names in
      Change(.port, "stops protecting \(names: names)", ["unprotected": .strings(names)]).on(nodes)
    }
    let remarks = ChangeLimit.words.compactMap(ChangeLimit.init).flatMap { limit in
      groups(of: nodes) { $0.remarks(of: limit) }.flatMap { nodes, remarks in
        remarks.map {
          Change(Change.Kind(limit), "\(own: limit.word): \(name: $0)", ["meaning": .string($0)]).on(nodes)
        }
      }
    }
    return listed + unprotected + remarks
  }

  /// The names that the same nodes have, those of the most nodes first.
  private static func groups(
    of nodes: [NodeChanges], _ names: (NodeChanges) -> [String]
  ) -> [(nodes: [String], names: [String])] {
    var owners: [String: [String]] = [:]
    for node in nodes {
      for name in Set(names(node)) { owners[name, default: []].append(node.node) }
    }
    return Dictionary(grouping: owners.keys.sorted()) { owners[$0] ?? [] }.map { ($0.key, $0.value) }
      .sorted { ($1.nodes.count, $0.names[0]) < ($0.nodes.count, $1.names[0]) }
  }
}
