public import Artifacts
public import Diagnostics
public import DiskPlanning
public import FleetModel
public import NodeDescriptions
public import SystemdUnits

/// The Nix modules of one node, as syntax trees. Each tree is made once, when it is first checked, printed or described.
public final class NodeModules {
  static let diskoFileName: String = "disko.nix"

  let node: Node
  let plan: DiskPlan?
  let units: [UnitFile]
  let contents: [TargetPath: [UInt8]]
  let shared: SharedServices
  let network: NetworkModule
  private let fleet: Fleet?

  /// - Parameters:
  ///   - fleet: The node's fleet. Without one, shared files name the node as they stand.
  ///   - plan: The plan of its disks, or `nil` if it has no layout.
  ///   - units: Its units as they are written for any host. NixOS gets them with store paths for the programs.
  ///   - contents: The texts of the services' configuration and environment files, by their paths on the node.
  ///   - shared: What other nodes have worked out already.
  public init(
    for node: Node, of fleet: Fleet? = nil, plan: DiskPlan?, units: [UnitFile],
    contents: [TargetPath: [UInt8]] = [:],
    shared: SharedServices = SharedServices()
  ) {
    self.node = node
    self.fleet = fleet
    self.plan = plan
    self.units = units
    self.contents = contents
    self.shared = shared
    network = NetworkModule(node)
  }

  /// The modules of the system itself, with their file names.
  private(set) lazy var systemModules: [(fileName: String, module: NixExpression)] = makeSystemModules()

  private(set) lazy var nodeServices: NodeServices = NodeServices(node, contents: contents)

  private(set) lazy var services: ServicesModule = ServicesModule(
    nodeServices, among: fleet.map(shared.words) ?? RosterWords(), units: units,
    contents: contents, shared: shared)

  var selection: ModuleSelection {
    ModuleSelection(
      node: node, plan: plan, hasFirstBootSteps: services.hasSteps, closesPorts: network.closesPorts)
  }

  var installerModule: NixExpression? { node.hasOwnInstaller ? InstallerModule(node: node).expression : nil }

  /// The node's directory in the flake, relative to the fleet's output.
  private var directory: String { "flake/nodes/\(node.name.value)/" }

  /// The user's own files, at the same places among one another as in the fleet's directory.
  public var userFiles: [Artifact] {
    var known: Set<String> = []
    var files = (node.ownModules + [node.ownDisks?.module].compactMap(\.self)).flatMap { module in
      module.files.filter { known.insert($0.path).inserted }.compactMap { file in
        ArtifactPath(directory + file.path).map { path in
          Artifact(
            path, mode: file.isExecutable ? 0o755 : 0o644,
            kind: file.path.hasSuffix(".nix") ? .nix : .configuration, content: .bytes(file.bytes),
            origin: module.path.origin)
        }
      }
    }
    if let disks = node.ownDisks, disks.module == nil, let text = disks.text {
      files += [NixEmission.bytes(text, at: directory + Self.diskoFileName, .nix, disks.file.origin)]
        .compactMap(\.self)
    }
    return files
  }

  /// Prints `flake/nodes/NODE` and what it uses of `flake/services`. The findings are those of printing alone.
  ///
  /// `ServiceNames` has to see the files before they are written beside those of other nodes.
  ///
  /// - Parameter hardwareReport: The bytes of the file that the node's `hardware` was read from.
  public func files(release: ReleaseDescription, hardwareReport: [UInt8]? = nil) -> Checked<[Artifact]> {
    var report = Report()
    // Printing adds to the node's values, which the description must not depend on.
    var services = services
    var modules = systemModules + [("services.nix", services.expression(&report))]
    modules.append((ModuleSelection.fileName, selection.expression))
    if let installerModule { modules.append((InstallerModule.fileName, installerModule)) }
    var files = modules.compactMap { NixEmission.file($1, at: directory + $0, node.name.origin, &report) }
    var data = [(ReleaseDescription.fileName, release.bytes, node.name.origin)]
    if let hardware = node.hardware, let hardwareReport {
      data.append((HardwareModule.reportName, hardwareReport, hardware.path.origin))
    }
    files += data.compactMap { NixEmission.bytes($1, at: directory + $0, .configuration, $2) }
    return Checked(report.hasErrors ? nil : files + services.files + userFiles, report)
  }

  private func makeSystemModules() -> [(fileName: String, module: NixExpression)] {
    var modules = [
      ("configuration.nix", ConfigurationModule(node, plan: plan).expression),
      ("hardware.nix", HardwareModule(node, plan: plan).expression),
      ("network.nix", network.expression),
    ]
    if let plan { modules.append((Self.diskoFileName, DiskoModule(plan, of: node).expression)) }
    if let own = node.ownDisks?.module {
      // The user's disko file stays among the files that it refers to.
      var imports = NixSet()
      imports.add("imports", to: .list([ConfigurationModule.path(to: own)]), own.path.origin)
      modules.append((Self.diskoFileName, .set(imports)))
    }
    return modules
  }
}
