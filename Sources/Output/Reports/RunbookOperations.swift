import FleetModel

/// The life of a running fleet: checks, tasks, releases, certificates and members.
struct RunbookOperations {
  let facts: RunbookFacts
  /// Markdown of the fleet's own, by service.
  let notes: [Name: String]
  private var fleet: Name { facts.fleet.name.value }

  func write(to page: inout Markdown) {
    verification(&page)
    for (service, node) in facts.services { tasks(of: service, on: node, &page) }
    page.heading(2, "Update")
    page.paragraph(
      facts.fleet.release.commit != nil
        ? "Commit your change."
        : "Edit the profiles, and increase `release.sequence` (now \(facts.fleet.release.sequence.value)).")
    page.commands(["imagegen deploy \(fleet) --dry-run    # show the plan", "imagegen deploy \(fleet) --yes"])
    page.heading(2, "Rollback")
    page.paragraph(
      "A node whose release fails rolls back automatically. To roll back the others too (their data stays):")
    page.commands(["imagegen rollback \(fleet) --last --yes"])
    page.paragraph(
      "`imagegen history \(fleet)` shows the versions that `imagegen rollback \(fleet) VERSION` can return to."
    )
    secrets(&page)
    growth(&page)
  }

  private func verification(_ page: inout Markdown) {
    page.heading(2, "Verify")
    page.commands([
      "imagegen status \(fleet)    # releases, health, certificates" + (facts.hasCluster ? ", quorum" : "")
    ])
    for (service, node) in facts.services {
      if !service.posture.isEmpty {
        let posture = service.posture.map { "\($0.key)=\(Markdown.escaped($0.value.value))" }.joined(
          separator: ", ")
        page.paragraph("Equal on every member of \(service.name.value): \(posture).")
      }
      if service.setup != nil {
        page.paragraph(
          """
          `\(service.setupUnit)` creates the initial accounts once, and keeps the answer for root in \
          `\(node.markerDirectory)/\(service.name.value)-admin.json`.
          """)
      }
    }
  }

  private func tasks(of service: Service, on node: Node, _ page: inout Markdown) {
    // Only `deploy` sets $MEMBER, or knows what may be restored.
    let tasks = service.tasks.filter { ![.removeMember, .stepDown, .restore].contains($0.trigger) }
    if !tasks.isEmpty { page.heading(2, "Tasks of \(service.name.value)") }
    page.commands(
      tasks.flatMap { task in
        [task.description.map { "# " + $0 }, node.run(task, of: service)].compactMap(\.self)
      })
    if let note = notes[service.name.value], !note.isEmpty {
      page.heading(2, "Notes on \(service.name.value)")
      page.paragraph(note)
    }
  }

  private func secrets(_ page: inout Markdown) {
    page.heading(2, "Secrets")
    page.paragraph(
      """
      Once `operators add` has encrypted `secrets/\(fleet)`, commit it. Until then, back it up, and keep it and \
      `extra-files/` off shared disks. To renew certificates that expire soon:
      """
    )
    page.commands(["imagegen secrets \(fleet)", "imagegen deploy \(fleet) --secrets-only --yes"])
    guard let node = facts.founders.first ?? facts.nodes.first else { return }
    var files = node.deliveries
    if let config = node.clusterConfig, !files.contains(where: { $0.reference == .clusterConfig }) {
      files.append(
        Delivery(reference: .clusterConfig, path: config.path, mode: FileMode(0o600), owner: .root))
    }
    page.table(
      ["On \(node.name.value)", "Mode", "Owner", "What"],
      files.sorted { $0.path.value < $1.path.value }.map {
        ["`\($0.path.value)`", $0.mode.description, $0.owner.description, $0.reference.summary]
      })
  }

  private func growth(_ page: inout Markdown) {
    page.heading(2, "Growth")
    guard facts.hasCluster else {
      let hasNixOS = facts.nodes.contains(where: \.target.isNixOS)
      return page.paragraph(
        "To add a node, write its profile, run `imagegen secrets \(fleet)`, and update the fleet."
          + (hasNixOS ? " A NixOS node needs `imagegen install NODE` first." : ""))
    }
    let joining = facts.joining.map(\.name.value.description)
    page.paragraph(
      """
      To add a node, write its profile with `mode: join`, add it to the voters if it votes, create its secrets, and \
      update the fleet. A NixOS node needs `imagegen install NODE` first.
      """ + (joining.isEmpty ? "" : " Nodes that join: \(RunbookFacts.names(joining))."))
    let isRemovable = facts.services.allSatisfy { service, _ in
      service.join == nil || service.tasks.contains { $0.trigger == .removeMember }
    }
    guard isRemovable, let voter = facts.groups.first(where: { $0.voters.count > 1 })?.voters.last else {
      return
    }
    page.paragraph("To retire a node or replace its machine, first remove it from its clusters:")
    page.commands(["imagegen remove \(fleet)/\(voter.value) --dry-run    # show the plan"])
  }
}
