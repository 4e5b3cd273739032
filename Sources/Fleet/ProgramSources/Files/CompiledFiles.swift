internal import Diagnostics
internal import FleetModel

/// Finds what a build step has compiled for the operator's machine instead of the node.
enum CompiledFiles {
  static func flaws(among files: [ScannedFile], for architecture: Architecture) throws(ShippingFlaw)
    -> [ShippingFlaw]
  {
    var flaws: [ShippingFlaw] = []
    let compiled: [ScannedFile] = files.filter { $0.architecture != nil }
    // Some libraries bring a file for each architecture.
    if let other = compiled.first?.architecture,
      !compiled.contains(where: { $0.architecture == architecture })
    {
      flaws.append(
        ShippingFlaw(
          ShippingRules.foreignOutput,
          "has files for \(other.rawValue), and none for \(architecture.rawValue): \(compiled.map(\.file.name).abridged())",
          help: "let the command compile or fetch them for $IMAGEGEN_ARCHITECTURE, or add them to `exclude`"))
    }
    let ending: String = ".dist-info/WHEEL"
    var wheels: [String] = []
    for found in files where found.file.name.hasSuffix(ending) {
      let tags: [String] = try found.start(ShippingRules.failedBuild).split(separator: 10)
        .map { String(decoding: $0, as: UTF8.self) }.filter { $0.hasPrefix("Tag:") }
      // PyPI takes only the tags `manylinux` and `musllinux`, which say what the wheel needs of a system.
      guard !tags.isEmpty, tags.allSatisfy({ $0.firstRange(of: "-linux_") != nil }) else { continue }
      wheels.append(FileTree.name(of: String(found.file.name.dropLast(ending.count))))
    }
    guard !wheels.isEmpty else { return flaws }
    return flaws + [
      ShippingFlaw(
        ShippingRules.foreignOutput,
        "has wheels that were compiled against the C libraries of this machine: \(wheels.abridged())",
        help:
          "choose versions that have a wheel for the node's Python; or build on the node's system, and name the C libraries in `packages`"
      )
    ]
  }
}
