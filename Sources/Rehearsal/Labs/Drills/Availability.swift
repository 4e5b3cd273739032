internal import Encodings
internal import FleetModel

/// A service as its node's installer sees it.
struct UnitHealth: Hashable, Sendable {
  let unit: String
  let isLive: Bool
  let isReady: Bool
  let reason: String?

  /// Reads `imagegen-install health --json`; `nil` if the node has no answer.
  static func all(in bytes: [UInt8]) -> [UnitHealth]? {
    (try? JSONReader.parse(bytes))?["services"]?.elements?.map { service in
      UnitHealth(
        unit: service["unit"]?.text ?? "", isLive: service["live"] == .bool(true),
        isReady: service["ready"] == .bool(true), reason: service["reason"]?.text)
    }
  }
}

/// Which services answered on which nodes, over time.
struct Availability: Sendable {
  private struct Sample: Sendable {
    let milliseconds: Int
    let node: Name
    let health: UnitHealth
  }

  /// In order of time.
  private var samples: [Sample] = []

  /// Takes what watch-health.sh has printed on each node.
  init(_ outputs: [Name: [UInt8]]) {
    for (node, output) in outputs {
      for words in output.split(separator: 10).map({ $0.split(separator: 32, maxSplits: 1) })
      where words.count == 2 {
        guard let seconds = Double(String(decoding: words[0], as: UTF8.self)) else { continue }
        samples += (UnitHealth.all(in: Array(words[1])) ?? []).map {
          Sample(milliseconds: Int((seconds * 1000).rounded()), node: node, health: $0)
        }
      }
    }
    samples.sort { ($0.milliseconds, $0.node) < ($1.milliseconds, $1.node) }
  }

  /// The longest time for which a node had a service that was not ready.
  func longestGap(of node: Name) -> Int {
    var (starts, longest): ([String: Int], Int) = ([:], 0)
    for sample in samples where sample.node == node {
      let start: Int = starts[sample.health.unit] ?? sample.milliseconds
      longest = max(longest, sample.milliseconds - start)
      starts[sample.health.unit] = sample.health.isReady ? nil : start
    }
    return longest
  }

  /// The fewest of the nodes on which all of the units were well at one time.
  func fewest(of nodes: [Name], with units: [String], that isWell: (UnitHealth) -> Bool) -> Int {
    var (failing, most): ([Name: Set<String>], Int) = ([:], 0)
    for sample in samples where nodes.contains(sample.node) && units.contains(sample.health.unit) {
      if isWell(sample.health) {
        failing[sample.node]?.remove(sample.health.unit)
      } else {
        failing[sample.node, default: []].insert(sample.health.unit)
      }
      most = max(most, failing.values.count { !$0.isEmpty })
    }
    return nodes.count - most
  }
}
