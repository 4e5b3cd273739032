internal import Artifacts
internal import Diagnostics
internal import Digests
internal import FleetModel

/// Packages that the flake makes of payloads: `self#NAME`, a folder `payloads/SYSTEM/NAME` with the
/// files of its programs.
struct FlakePackages {
  /// By system, in order: the packages' names, in order.
  private(set) var names: [(system: String, packages: [String])] = []
  /// The payloads, in order of path.
  private(set) var artifacts: [Artifact] = []
  /// By system and name.
  private(set) var recipes: [String: [String: PackageRecipe]] = [:]

  /// `onNodePrograms`: packaged for the systems whose nodes run them.
  init(
    _ nodes: NixNodes, onNodePrograms: [Architecture: OnNodeProgram],
    _ report: inout Report
  ) {
    var files: [String: Sourced<SHA256Digest>] = [:]
    var packages: [String: Set<String>] = [:]
    for (system, program) in nodes.programs {
      guard let nix = program.nix, nix.value.input == "self", let payload = program.payload else { continue }
      let attribute = nix.value.attribute
      let executable = program.executable.value
      guard Self.isName(attribute), executable.split(separator: "/").allSatisfy({ Self.isName(String($0)) })
      else {
        report.add(
          Diagnostic(
            .badPackageName, "\(attribute) with executable \(executable) is not a valid package",
            at: nix.span,
            help: "use only letters, digits and +-._?=, and do not start with a dot"))
        continue
      }
      let main = Program.PayloadFile(
        name: executable, source: payload.path.value, digest: payload.digest.value, size: payload.size,
        isExecutable: true)
      for file in [main] + program.companions {
        let path = "flake/payloads/\(system)/\(attribute)/\(file.name)"
        if let other = files[path] {
          if other.value != file.digest { Self.conflict(nix, file.name, other, payload, &report) }
          continue
        }
        guard let place = ArtifactPath(path) else {
          report.add(
            Diagnostic(
              .badPackageName, "\(file.name) cannot be in a package for NixOS", at: payload.path.span,
              help: "use only ASCII without spaces in its name, or leave the file out"))
          continue
        }
        files[path] = Sourced(file.digest, payload.digest.origin)
        artifacts.append(
          Artifact(
            place, mode: file.isExecutable ? 0o755 : 0o644, kind: .payload,
            content: .file(path: file.source, digest: file.digest, size: file.size),
            origin: payload.path.origin))
      }
      packages[system, default: []].insert(attribute)
      recipes[system, default: [:]][attribute, default: PackageRecipe()].add(
        program)
    }
    for (architecture, name) in nodes.onNodePrograms {
      let system = architecture.nixSystem
      guard case .bytes(let bytes)? = onNodePrograms[architecture],
        let place = ArtifactPath("flake/payloads/\(system)/\(name.value)/\(name.value)"),
        files[place.description] == nil
      else { continue }
      packages[system, default: []].insert(name.value)
      artifacts.append(
        Artifact(place, mode: 0o755, kind: .payload, content: .bytes(bytes), origin: name.origin))
    }
    artifacts.sort { $0.path < $1.path }
    names = packages.keys.sorted().map { ($0, (packages[$0] ?? []).sorted()) }
  }

  private static func conflict(
    _ nix: Sourced<Program.FlakeAttribute>, _ executable: String, _ other: Sourced<SHA256Digest>,
    _ payload: Program.Payload, _ report: inout Report
  ) {
    report.add(
      Diagnostic(
        .packageConflict, "self#\(nix.value.attribute) already has a different payload for \(executable)",
        at: payload.digest.span, related: other.span.map { [Label("the other payload", at: $0)] } ?? [],
        help: "use different package names"))
  }

  /// Nix manual, "Store path": the characters of a name; a lone dot in front hides the file.
  private static func isName(_ text: String) -> Bool {
    (1...200).contains(text.utf8.count) && text.utf8.first != UInt8(ascii: ".")
      && text.utf8.allSatisfy { byte in
        switch byte {
        case 65...90, 97...122, 48...57, 43, 45, 46, 95, 63, 61: true
        default: false
        }
      }
  }
}
