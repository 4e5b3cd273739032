import Encodings
import Host
import Repository
import Testing

/// A folder with a copy of the project's fleets, and the built program at work on them.
struct Workplace {
  /// While NixOS 25.11, which the example fleets follow, was supported.
  static let today = "2026-06-01"

  let folder: String
  let program: String

  var profiles: String { folder + "/profiles" }
  var secrets: String { folder + "/secrets" }
  var out: String { folder + "/out" }

  /// Makes the folder, lends it and removes it.
  static func with<Result>(_ body: (Workplace) throws -> Result) throws -> Result {
    let place = try make()
    defer { try? HostFile.removeTree(place.folder) }
    return try body(place)
  }

  /// The same for tests that do several things at once.
  nonisolated(nonsending) static func with<Result>(
    _ body: nonisolated(nonsending) (Workplace) async throws -> Result
  ) async throws -> Result {
    let place = try make()
    defer { try? HostFile.removeTree(place.folder) }
    return try await body(place)
  }

  private static func make() throws -> Workplace {
    let folder = try HostFile.makeTemporaryDirectory(prefix: "imagegen-place")
    let place = Workplace(folder: folder, program: try BuiltProgram.path("imagegen"))
    try place.copy(Repository.root + "/profiles", to: place.profiles)
    return place
  }

  func copy(_ path: String, to target: String) throws {
    let result = try HostProgram.run(["cp", "-a", "--", path, target])
    try #require(result.status == 0, "\(String(decoding: result.errors, as: UTF8.self))")
  }

  /// The same place with a copy of the program in its `programs`, where no installer is.
  func withProgramAlone() throws -> Workplace {
    try HostFile.makeDirectories(folder + "/programs", mode: 0o755)
    try copy(program, to: folder + "/programs/imagegen")
    return Workplace(folder: folder, program: folder + "/programs/imagegen")
  }

  // MARK: Running

  /// Runs the program in the folder, where `profiles`, `secrets` and `out` have their usual names.
  func run(_ words: String..., environment: [String: String] = [:]) throws -> Outcome {
    try run(words, environment: environment)
  }

  func run(_ words: [String], environment: [String: String] = [:]) throws -> Outcome {
    var variables = ["PATH": HostEnvironment.value("PATH") ?? "", "LC_ALL": "C.UTF-8", "TERM": "dumb"]
    variables["IMAGEGEN_TODAY"] = Self.today
    variables.merge(environment) { $1 }
    return Outcome(try HostProgram.run([program] + words, environment: variables, directory: folder))
  }

  /// The exit status of a run whose output goes into a file.
  func run(_ words: [String], into path: String) throws -> Int32 {
    try HostProgram.run(
      ["sh", "-c", "out=$1; shift; exec \"$@\" > \"$out\"", "sh", path, program] + words, directory: folder
    ).status
  }

  /// The same for what has to work.
  @discardableResult
  func require(_ words: String..., environment: [String: String] = [:]) throws -> Outcome {
    let outcome = try run(words, environment: environment)
    try #require(outcome.status == 0, "\(words.joined(separator: " ")): \(outcome.errors)")
    return outcome
  }

  /// Mints the secrets of the fleets.
  func mint() throws {
    try require("secrets", "plasmacloud")
    // The fleet has grown: what is there stays, what the new nodes need is added.
    try require("secrets", "plasmacloud", "--profiles", "profiles/examples")
    try require("secrets", "unibus")
  }

  // MARK: Results

  func text(_ path: String) throws -> String {
    String(decoding: try HostFile.read(folder + "/" + path, limit: 16 << 20), as: UTF8.self)
  }

  func json(_ path: String) throws -> JSONValue {
    try JSONReader.parse(HostFile.read(folder + "/" + path, limit: 16 << 20))
  }

  /// Changes a text that must be there.
  func edit(_ path: String, _ old: String, _ new: String) throws {
    let former = try text(path)
    try #require(former.contains(old), "\(path) has no \(old)")
    try HostFile.write(Array(former.replacing(old, with: new).utf8), to: folder + "/" + path, mode: 0o644)
  }

  /// Gives PlasmaCloud another ssh key than that of the examples, which `deploy` refuses.
  func replaceExampleKey() throws {
    try edit("profiles/plasmacloud/fleet.yaml", "IB6tWyKlR4FX9iA6", "IB6tMadeUpForTes")
  }

  /// Gives plasmacloud a known commit, without Nix.
  func pinNixpkgs() throws {
    try edit(
      "profiles/plasmacloud/fleet.yaml", "ref: nixos-26.11",
      """
      ref: nixos-25.11
          rev: 687f05a9184cad4eaf905c48b63649e3a86f5433
          nar-hash: sha256-vZJZjLo513IeI8hjzHFc6TDezUd4uCE2Eq4SNO3DNNg=
          last-modified: 1779102034
      """)
  }

  /// The names in a directory, but for the file that keeps it out of git.
  func names(_ path: String) throws -> [String] {
    try HostFile.list(folder + "/" + path).map(\.name).filter { $0 != ".gitignore" }
  }

  /// Paths of all files below a folder, relative to it.
  func files(_ path: String) throws -> [String] {
    try HostFile.list(folder + "/" + path).flatMap { entry -> [String] in
      guard entry.kind == .directory else { return [entry.name] }
      return try files(path + "/" + entry.name).map { entry.name + "/" + $0 }
    }
  }

  func mode(_ path: String) throws -> UInt16 {
    try #require(try HostFile.status(folder + "/" + path), "no \(path)").mode
  }

  /// Nodes of the two fleets, as `FLEET/NODE`.
  func nodes() throws -> [String] {
    try ["plasmacloud", "unibus"].flatMap { fleet in
      try names("profiles/\(fleet)/nodes").map { "\(fleet)/\($0.split(separator: ".")[0])" }
    }
  }
}

/// A tree of results, as bytes that differ when anything of it does.
enum Fingerprint {
  /// Every path with its kind, mode, and target or digest.
  static func of(_ folder: String) throws -> [UInt8] {
    let script = """
      cd "$1" || exit 1
      find . -printf '%P %y %m %l\\n' | LC_ALL=C sort
      find . -type f -print0 | LC_ALL=C sort -z | xargs -0 sha256sum
      """
    let result = try HostProgram.run(["sh", "-c", script, "sh", folder])
    #expect(result.status == 0)
    return result.output
  }

  /// The first line that two fingerprints do not share; `nil` when they are equal.
  static func difference(_ left: [UInt8], _ right: [UInt8]) -> String? {
    guard left != right else { return nil }
    let lines = [left, right].map { String(decoding: $0, as: UTF8.self).split(separator: "\n") }
    return zip(lines[0], lines[1]).first { $0 != $1 }.map { "\($0) | \($1)" } ?? "one is longer"
  }
}
