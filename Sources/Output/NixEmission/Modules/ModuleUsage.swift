public import Artifacts
internal import Diagnostics
public import FleetModel

/// Which of the hand-written modules the nodes of a flake refer to.
///
/// It is read from the nodes' generated files, so that it also covers a node that an earlier build has written.
public struct ModuleUsage: Sendable {
  /// The file names of the modules that nodes import.
  private(set) var importedModules: Set<String> = []
  /// The nodes that have an installer of their own.
  var nodesWithInstaller: Set<Name> = []

  public init() {}

  /// Reads what a node uses from the files that were just generated for it.
  public init(of node: Name, in files: [Artifact]) {
    let read = { (path: String) in files.first { $0.path.description == path }?.inlineBytes }
    let isInFlake = read("flake/nodes/\(node)/configuration.nix") != nil
    self = isInFlake ? ModuleUsage(of: node, read: read) : ModuleUsage()
  }

  /// Reads what a node of the flake uses.
  ///
  /// - Parameter read: Returns a file by its path in the fleet's output directory, or `nil` if there is none.
  public init<Failure: Error>(of node: Name, read: (String) throws(Failure) -> [UInt8]?) throws(Failure) {
    let directory = "flake/nodes/\(node)/"
    if let selection = try read(directory + ModuleSelection.fileName) {
      importedModules = Self.imports(in: String(decoding: selection, as: UTF8.self))
    } else {
      importedModules = Set(ModuleSelection.standardModules)
    }
    if try read(directory + InstallerModule.fileName) != nil { nodesWithInstaller = [node] }
  }

  /// Returns the list of modules for a node that a stored flake has without one, or `nil` if it has one or is absent.
  ///
  /// Such a node imported all standard modules.
  ///
  /// - Parameter read: Returns a file by its path in the fleet's output directory, or `nil` if there is none.
  public static func missingList<Failure: Error>(of node: String, read: (String) throws(Failure) -> [UInt8]?)
    throws(Failure) -> Artifact?
  {
    let directory = "flake/nodes/\(node)/"
    let path = directory + ModuleSelection.fileName
    guard try read(path) == nil, try read(directory + "configuration.nix") != nil else { return nil }
    var report = Report()
    let expression = ModuleSelection.expression(importing: ModuleSelection.standardModules)
    return NixEmission.file(expression, at: path, .standard("nixos.imports"), &report)
  }

  public mutating func formUnion(_ other: ModuleUsage) {
    importedModules.formUnion(other.importedModules)
    nodesWithInstaller.formUnion(other.nodesWithInstaller)
  }

  /// Returns the file names of the paths in a module that has only `imports`.
  private static func imports(in module: String) -> Set<String> {
    let paths = module.spaceSeparatedWords.filter { $0.hasPrefix(".") }
    return Set(paths.compactMap { $0.pieces(at: "/").last.map(String.init) })
  }
}
