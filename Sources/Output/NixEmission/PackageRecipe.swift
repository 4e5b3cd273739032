internal import Diagnostics
internal import Encodings
internal import FleetModel

/// What package.nix has to know of the programs in one package.
struct PackageRecipe {
  private var isTree: Bool = false
  private var executables: Set<String> = []
  private var redirected: Set<String> = []
  private var needsLibraries: Bool = false
  /// A directory may have binaries that never run on a node, so their libraries must not fail the build.
  private var wantsLibraries: Bool = false

  mutating func add(_ program: Program) {
    isTree = isTree || program.treePackage != nil
    executables.insert(program.executable.value)
    needsLibraries = needsLibraries || program.payload?.interpreter == .loader
    wantsLibraries = wantsLibraries || program.companions.contains { $0.interpreter == .loader }
    redirected.formUnion(ProgramScripts(program).all.filter { $0.lookup == .redirected }.map(\.file))
  }

  var json: JSONValue {
    let libraries: String? = needsLibraries ? "required" : wantsLibraries ? "optional" : nil
    return .object([
      "executables": JSONValue.strings(ifAny: isTree ? executables.sorted() : []),
      "libraries": libraries.map(JSONValue.string),
      "redirected": JSONValue.strings(ifAny: redirected.sorted()),
    ])
  }
}
