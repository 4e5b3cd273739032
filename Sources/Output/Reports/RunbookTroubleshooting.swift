import Encodings
import FleetModel

/// Where to look when something goes wrong, and what the usual messages mean.
struct RunbookTroubleshooting {
  let facts: RunbookFacts

  func write(to page: inout Markdown) {
    page.heading(2, "Troubleshooting")
    guard let node = facts.founders.first ?? facts.nodes.first else { return }
    let fleet = facts.fleet.name.value
    let units = node.services.filter { !$0.isFilesOnly }.prefix(1).flatMap {
      [$0.startedUnit] + ($0.join == nil ? [] : [$0.joinUnit])
    }
    page.commands([
      "imagegen secrets \(fleet) --check", node.run("systemctl --failed"),
      node.run("journalctl -b -n 50" + units.map { " -u " + shellWord($0) }.joined()),
    ])
    var rows = [
      [
        "Health check timeout",
        "Read the service's journal. Its certificate may have expired or lack the node's name.",
      ]
    ]
    if facts.groups.contains(where: { $0.majority > 1 }) {
      rows.append([
        "the cluster does not form",
        "Start a majority together; check that the voters reach each other's ports.",
      ])
    }
    if facts.services.contains(where: { $0.service.join != nil }) {
      rows += [
        [
          "Join request failed: connection error",
          "Check DNS, the firewall and the leader's service; then restart the join unit.",
        ],
        ["Configuration file not found", "Update the fleet: that delivers cluster-config.json again."],
        [
          "Node already member of cluster",
          "Harmless, unless the node has lost its data: remove it as in Growth.",
        ],
        [
          "a step does not run again",
          "Its marker is in `\(node.markerDirectory)`. Delete it only if the cluster no longer knows the node.",
        ],
      ]
    }
    if node.target.isNixOS || node.outputs.contains(.netboot) {
      rows.append([
        "a machine does not boot",
        "Look for it in `imagegen boot list --to /srv/pxe`. Its console has the installer's log.",
      ])
    }
    if node.target.isNixOS {
      rows.append([
        "disko fails",
        "Compare `lsblk -o NAME,SIZE,SERIAL` with the profile, and run `nix flake check path:out/\(fleet)/flake`.",
      ])
    }
    page.table(["Symptom", "What to do"], rows)
  }
}
