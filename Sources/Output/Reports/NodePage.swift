public import Artifacts
public import FleetModel

/// Writes `report/index.html`: what a node is and gets, on one page without scripts and without
/// anything fetched from elsewhere. Secrets are on it by name only.
public enum NodePage {
  /// A unit as the page shows it.
  public struct Unit: Sendable {
    /// Its name.
    public var name: String
    /// How exposed it is, in tenths of what `systemd-analyze security` says; `nil` for what is no service.
    public var exposure: Int?

    /// Makes a row.
    public init(name: String, exposure: Int?) {
      self.name = name
      self.exposure = exposure
    }
  }

  /// A unit in the order of the boot.
  public struct Step: Sendable {
    /// From 1; units with the same number may start together.
    public var number: Int
    public var unit: String
    /// Units that it waits for.
    public var after: [String]

    public init(number: Int, unit: String, after: [String]) {
      self.number = number
      self.unit = unit
      self.after = after
    }
  }

  /// SVG elements that this tool has drawn. The narrow ones fit the screen of a phone.
  public struct Pictures: Sendable {
    /// The unit graph.
    public var graph: [UInt8]?
    /// What is in the graph, for screens that it is too wide for.
    public var steps: [Step] = []
    /// The boot over time.
    public var boot: [UInt8]?
    public var narrowBoot: [UInt8]?
    /// The disk.
    public var disk: [UInt8]?
    public var narrowDisk: [UInt8]?

    /// Makes a page's pictures.
    public init(graph: [UInt8]? = nil, boot: [UInt8]? = nil, disk: [UInt8]? = nil) {
      self.graph = graph
      self.boot = boot
      self.disk = disk
    }
  }

  /// The page.
  ///
  /// - Parameters:
  ///   - artifacts: All of the node's; secrets among them are named by path only.
  ///   - findings: What was found about the node.
  public static func html(
    for node: Node, units: [Unit] = [], artifacts: [Artifact] = [], pictures: Pictures = Pictures(),
    findings: [PageFinding] = []
  ) -> [UInt8] {
    let rows = NodePageRows(node: node, units: units)
    var page = HTMLPage(title: "\(node.name.value) of \(node.fleet)", heading: node.name.value.description)
    page.summary = "\(node.fullName) of fleet \(node.fleet)"
    page.links = [("../../index.html", "Fleet \(node.fleet)"), ("../../RUNBOOK.md", "Runbook")]
    for section in PageSection.allCases {
      page.add(section.anchor, section.title) { part in
        if section == .findings {
          part.table("Findings about this node", PageFinding.head, findings.map(\.cells))
        } else {
          add(section, rows, artifacts, pictures, to: &part)
        }
      }
    }
    return page.bytes
  }

  /// What a section has to say; nothing where there is nothing.
  private static func add(
    _ section: PageSection, _ rows: NodePageRows, _ artifacts: [Artifact], _ pictures: Pictures,
    to page: inout HTML
  ) {
    switch section {
    case .findings: break
    case .overview:
      page.table("The node", [], rows.overview)
      page.table(
        "Unit directives copied from the profile", ["Service", "Section", "Directive", "Value"], rows.rawWays)
      page.table("Groups", ["Group", "Voters", "Majority", "This node"], rows.groups)
    case .graph:
      page.figure("Units in start order", pictures.graph, pictures.steps.isEmpty ? "scroll" : "scroll wide")
      page.table(
        "Start order of units", ["Step", "Unit"],
        pictures.steps.map { step in
          let others = step.after.map { $0.hasSuffix(".service") ? String($0.dropLast(8)) : $0 }
          return [
            .words("\(step.number)"),
            .entry(step.unit, others.isEmpty ? "" : "after " + others.joined(separator: ", ")),
          ]
        }, isNarrow: pictures.graph != nil)
      page.table("Services", ["Service", "Unit", "Starts", "Needs", "Health"], rows.services)
    case .boot:
      page.figure("Boot timeline", pictures.boot, pictures.narrowBoot == nil ? "scroll" : "scroll wide")
      page.figure("Boot timeline", pictures.narrowBoot, "scroll narrow")
    case .hardening:
      page.table(
        "Exposure of units, 0 to 10, as rated by systemd-analyze security",
        ["Unit", "Exposure"], rows.exposures)
      page.table("Sandbox exceptions", ["Service", "Directive", "Value", "Reason"], rows.exceptions)
    case .network:
      page.table(
        "Ports and who can reach them", ["Port", "Service", "Meant for", "Open to", "Enforced by"], rows.ports
      )
      page.table("Who can log in", ["Account", "Rights", "Key"], rows.logins)
      page.table("Links", ["Link", "Hardware", "Addresses"], rows.links)
    case .disk:
      let label = "Partitions and volumes of the disk"
      page.figure(label, pictures.disk, pictures.narrowDisk == nil ? "scroll" : "scroll wide")
      page.figure(label, pictures.narrowDisk, "scroll narrow")
      page.table("Requested partitions and volumes", ["What", "Size", "Format", "Mounted at"], rows.disk)
    case .files:
      page.table("Directories, links and absent paths", ["Path", "What"], rows.pathEntries)
      page.table(
        "Files of this build", ["Path", "Kind", "Mode"],
        artifacts.sorted { $0.path < $1.path }.map {
          [link(to: $0), .words($0.kind.rawValue), .code(FileMode($0.mode).description)]
        })
    case .secrets:
      page.table(
        "Secrets delivered to the node, by name", ["Path", "Mode", "Owner", "What"], rows.secrets)
    }
  }

  /// A file of the node, as a link from its page. What comes from the store of secrets may not exist yet, and nobody
  /// opens a key by mistake.
  private static func link(to artifact: Artifact) -> HTML.Cell {
    let path = artifact.path.description
    if case .secret = artifact.content { return .code(path) }
    return .links([((path.hasPrefix("flake/") ? "../../" : "../") + path, path)])
  }
}
