internal import Diagnostics
internal import FleetModel
internal import NodeUnits
internal import SystemdUnits

/// Where NixOS has the services' programs: `packages.SERVICE.PROGRAM`, a package of an input.
struct Programs {
  typealias Package = (attribute: Program.FlakeAttribute, expression: Sourced<NixExpression>)

  private let system: String
  private var linkedDirectories: Set<TargetPath> = []
  private var packages: [(path: [String], value: Sourced<NixExpression>)] = []
  private var byPath: [TargetPath: Package] = [:]
  private var allReferences: PathReferences = .init()
  private var referencesByUnit: [String: PathReferences] = [:]
  private var links: [Name: [Sourced<NixExpression>]] = [:]
  private var trees: Set<String> = []
  private var profile: [Name: [Package]] = [:]

  init(of node: Node, _ report: inout Report) {
    system = node.target.architecture.value.nixSystem
    for service in node.services {
      for program in service.programs { add(program, of: service, node: node, &report) }
    }
  }

  /// The bindings below `packages` that a module needs.
  func bindings(among used: Set<[String]>) -> NixSet {
    var set: NixSet = NixSet()
    for (path, value) in packages where used.contains(path) { set.add(path, to: value.value, value.origin) }
    return set
  }

  /// Lines of tmpfiles.d(5) that link a service's programs to where other systems have them, and each of its packages once,
  /// for the profile of the system: plain units and people find programs there.
  func installed(for service: Service) -> (
    links: [Sourced<NixExpression>], packages: [Sourced<NixExpression>]
  ) {
    (links[service.name.value] ?? [], profile[service.name.value]?.map(\.expression) ?? [])
  }

  private mutating func add(_ program: Program, of service: Service, node: Node, _ report: inout Report) {
    let serviceName = service.name.value.description
    let name = program.name.value.description
    guard let nix = program.nix else {
      guard !program.isPartOfNixOS else { return }
      report.add(
        Diagnostic(
          .programWithoutSource, "\(program.path.value) is not installed on NixOS", at: program.name.span,
          help: "add a `nix` attribute to the program", node: node.name.value.description))
      return
    }
    if nix.value.input == "self", program.payload == nil, program.build == nil {
      report.add(
        Diagnostic(
          .packageWithoutPayload, "self#\(nix.value.attribute) needs a payload", at: nix.span,
          help: "add the payload, or use the flake input that contains the package",
          node: node.name.value.description))
      return
    }
    packages.append((["packages", serviceName, name], Sourced(package(nix.value), nix.origin)))
    let package = NixExpression.reference("packages", serviceName, name)
    let directory: String = program.directoryInPackage
    let programLinks = ProgramLinks(of: program, on: node)
    var lines = programLinks.files.filter { byPath[$0.path] == nil }.map {
      Self.line($0.path.description, to: directory + "/" + $0.name, in: package)
    }
    // Unlike `L+`, `L` replaces nothing. prune-links.sh makes room if the directory has only our links.
    for (path, suffix) in programLinks.directories where linkedDirectories.insert(path).inserted {
      lines.append(Self.line(path.description, type: "L", to: directory + suffix, in: package))
    }
    if let prefix = program.treePrefix, trees.insert(prefix).inserted {
      lines.append(Self.line(prefix + "/bin", to: directory, in: package))
    }
    links[service.name.value, default: []] += lines.map { Sourced($0, nix.origin) }
    for path in program.paths where byPath[path] == nil {
      byPath[path] = (nix.value, Sourced(package, nix.origin))
    }
    if !profile[service.name.value, default: []].contains(where: { $0.attribute == nix.value }) {
      profile[service.name.value, default: []].append((nix.value, Sourced(package, nix.origin)))
    }
    let place = [NixStringPart.interpolation(package), .literal(directory + "/" + program.executable.value)]
    for path in [
      program.path.value.description, program.commandOnNixOS, Program.profilePath(program.executable.value),
    ] {
      allReferences.add(path, place)
      referencesByUnit[service.unitFileName, default: PathReferences()].add(path, place)
    }
  }

  /// The target is the rest of the line: it has escapes and specifiers, but no quotes.
  private static func line(_ link: String, type: String = "L+", to file: String, in package: NixExpression)
    -> NixExpression
  {
    let path = UnitQuoting.listWord(link) ?? link
    let escapes: [Unicode.Scalar: String] = ["\\": "\\\\", "%": "%%", " ": "\\x20"]
    let name = file.unicodeScalars.map { escapes[$0] ?? String($0) }.joined()
    return .string([.literal("\(type) \(path) - - - - "), .interpolation(package), .literal(name)])
  }

  /// A unit's own programs come first: another service may have an executable of the same name.
  func references(in unit: UnitFile) -> PathReferences {
    guard var references = referencesByUnit[unit.name] else { return allReferences }
    references.add(contentsOf: allReferences)
    return references
  }

  /// Returns whether the path is a link to a directory of a package.
  func linksDirectory(at path: TargetPath) -> Bool { linkedDirectories.contains(path) }

  /// The package that has what other systems have at this path.
  func package(at path: TargetPath) -> Package? { byPath[path] }

  /// As the `nix` command looks attributes up: `packages` first, then `legacyPackages`, which is where
  /// nixpkgs has them.
  private func package(_ nix: Program.FlakeAttribute) -> NixExpression {
    if nix.input == "nixpkgs" { return ConfigurationModule.package(nix.attribute) }
    if nix.input == "self" {
      return .apply(
        .reference("self", "lib", "packageWith"), [.name("pkgs"), .literal(system), .literal(nix.attribute)])
    }
    let tail = [NixKey.literal(system), .literal(nix.attribute)]
    let legacy =
      [NixKey.literal("legacyPackages"), .literal(system)]
      + nix.attribute.pieces(at: ".").map { .literal(String($0)) }
    return .select(
      .name("inputs"), [.literal(nix.input), .literal("packages")] + tail,
      fallback: .select(.name("inputs"), [.literal(nix.input)] + legacy, fallback: nil))
  }
}
