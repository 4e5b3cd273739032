internal import Diagnostics
internal import Encodings
internal import Host
internal import UnitGraphs
internal import UnitLint

/// The file in which `nixosModules.lint` says which units and lines the user's own Nix files define.
struct DefinitionsFile: Sendable {
  static let name: String = "definitions.json"
  private static let version: Int = 1
  private static let limits: JSONLimits = JSONLimits(bytes: 64 << 20, depth: 8)

  private let entries: [(isOfUsers: Bool, definition: OwnDefinition)]

  /// Returns `nil` if the file does not exist.
  init?(at path: String) throws(CommandFailure) {
    let bytes: [UInt8]
    do throws(HostError) {
      guard try HostFile.status(path) != nil else { return nil }
      bytes = try HostFile.read(HostFile.real(path), limit: 64 << 20)
    } catch {
      throw .environment(error)
    }
    let document = try? JSONReader.parse(bytes, limits: Self.limits)
    let version = document?["version"]?.number
    guard version == Self.version, let entries = try? document?.requiredList("definitions", Self.entry) else {
      let isNewer = version.map { $0 > Self.version } ?? false
      throw CommandFailure(
        status: .findings,
        message: isNewer
          ? "this imagegen is too old to read \(path)" : "\(path) is not a list of definitions",
        help: "take nixosModules.lint and the program from the same release of imagegen")
    }
    self.entries = entries
  }

  func definitions(for manager: StockKnowledge.Manager) -> [OwnDefinition] {
    entries.filter { $0.isOfUsers == (manager == .user) }.map(\.definition)
  }

  private static func entry(_ json: JSONValue) throws(MissingJSONMember) -> (
    isOfUsers: Bool, definition: OwnDefinition
  ) {
    let definition = try OwnDefinition(
      unit: json.required("unit", \.text), option: json.required("option", \.text),
      file: json.required("file", \.text), directives: json.required("directives", \.texts),
      words: json["words"] == nil ? nil : json.required("words", \.texts))
    return (try json.required("manager", \.text) == "user", definition)
  }
}
