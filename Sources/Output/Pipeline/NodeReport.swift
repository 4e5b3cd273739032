internal import Artifacts
internal import BootSimulation
internal import Diagnostics
internal import DiskPlanning
internal import FleetModel
internal import NodeUnits
internal import Pictures
internal import Reports
internal import SystemdUnits
internal import UnitGraphs

/// What people look at: the pictures of a node, and the page that shows them.
enum NodeReport {
  /// With no more units than this there is room for systemd's own that they touch.
  private static let fewUnits = 4

  static func artifacts(for draft: NodeDraft) -> Checked<[Artifact]> {
    let node = draft.node
    let title = "\(node.fleet)/\(node.name.value)"
    let findings = draft.findings.diagnostics.map { PageFinding($0, place: draft.environment.place) }
    let known = draft.environment.views.value(for: draft.shapeWithDropIns) {
      (draft.shapeWithDropIns, view(of: draft))
    }
    let graph = graph(of: draft, like: known, title: title)
    let timeline = BootForecast.timeline(of: draft, known.view.graph)
    var pictures = NodePage.Pictures(
      graph: graph.map { picture in
        picture.svg(of: draft.environment.unitPictures.value(for: UnitPictureKey(picture)) { picture.pieces })
      },
      boot: timeline.map { BootPicture.svg(of: $0, title: title) },
      disk: draft.plan.map { DiskPicture.svg($0, title: title) })
    pictures.steps =
      graph?.steps.map { NodePage.Step(number: $0.number, unit: $0.unit, after: $0.after) } ?? []
    pictures.narrowBoot = timeline.map { BootPicture.svg(of: $0, title: title, isNarrow: true) }
    pictures.narrowDisk = draft.plan.map { DiskPicture.svg($0, title: title, isNarrow: true) }
    let files: [(String, [UInt8]?, ArtifactKind)] = [
      ("report/findings.json", FindingList.bytes(of: findings), .report),
      ("report/graph.svg", pictures.graph, .graph), ("report/boot.svg", pictures.boot, .report),
      ("report/disk.svg", pictures.disk, .report),
    ]
    var artifacts = files.compactMap { path, bytes, kind -> Artifact? in
      guard let bytes, let path = ArtifactPath(path) else { return nil }
      return Artifact(path, kind: kind, content: .bytes(bytes), origin: node.name.origin)
    }
    let units = draft.environment.unitRows.value(for: draft.shape) {
      draft.units.map { unit in
        NodePage.Unit(name: unit.name, exposure: draft.environment.exposures.score(of: unit))
      }
    }
    let page = NodePage.html(
      for: node, units: units, artifacts: draft.artifacts + artifacts, pictures: pictures, findings: findings)
    if let path = ArtifactPath("report/index.html") {
      artifacts.append(Artifact(path, kind: .report, content: .bytes(page), origin: node.name.origin))
    }
    return Checked(artifacts)
  }

  /// What a change of a file in `report/` means; `nil` for others.
  static func meaning(of change: FileChange) -> ChangeMeaning? {
    change.path(below: "report").map { _ in ChangeMeaning.idle("only the report changes") }
  }

  /// The picture of the node's units. It is that of an earlier node of their shape, with this node's profile lines.
  private static func graph(
    of draft: NodeDraft, like known: (shape: UnitShape, view: GraphView), title: String
  ) -> UnitPicture? {
    let lines = known.shape.lines(in: draft.shapeWithDropIns)
    // Many dependencies come from one line, and naming a line of the node's own file reads that file.
    var places: [Span: String] = [:]
    let picture = UnitPicture(lines == nil ? view(of: draft) : known.view, title: title, isPartOfHost: true) {
      span in
      let place = places[span] ?? draft.environment.place(lines?[span] ?? span)
      places[span] = place
      return place
    }
    return picture.fits ? picture : nil
  }

  /// The node's own units and, named in them where they are many, those of systemd's that they touch.
  private static func view(of draft: NodeDraft) -> GraphView {
    var options = GraphViewOptions()
    options.showsStock = draft.units.count <= fewUnits
    options.showsFullOrder = false
    // A ring is an error of the linter's: there is no report then.
    return GraphView(
      UnitGraph(
        UnitSet(generated: draft.shapeWithDropIns.units), stock: .standard.including(draft.node.foreignUnits)),
      options, cycles: [])
  }
}
