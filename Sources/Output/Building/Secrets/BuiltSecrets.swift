internal import Artifacts
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import Host
internal import OutputStaging
internal import Pipeline
internal import Profiles
internal import SecretStore

/// What a build does with each file of a node that comes from the store.
struct BuiltSecrets {
  enum State {
    case written([UInt8])
    /// It is in the encrypted store, and stays there.
    case withheld
    /// The store lacks these files. What the previous results have is kept.
    case missing([SecretFile], kept: [UInt8]?)
  }

  struct File {
    let path: ArtifactPath
    let reference: SecretReference
    let state: State
    /// `nil` for a secret that has never existed.
    let record: SecretRecord?
  }

  let node: Name
  /// In order of path.
  private(set) var files: [File] = []
  /// Disk passphrases and data keys: what they have encrypted needs them after they are replaced.
  let guardingData: Set<ArtifactPath>
  private(set) var former: FormerSecrets

  init(_ node: Node, _ inputs: BuildInputs) throws(StagingError) {
    self.node = node.name.value
    let references = NodeBuilding.secrets(of: node)
    let sources = references.compactMapValues { SecretSource($0, of: node.name.value) }
    let keys = node.diskSecrets.map(\.secret.value)
    guardingData = Set(
      references.compactMapValues(\.declared).filter {
        keys.contains($0.value) || inputs.context.fleet.secrets[$0.value]?.kind.value == .key32
      }.keys)
    former = FormerSecrets("\(inputs.previousOutput)/\(node.name.value)")
    former.complete(with: sources, inputs)
    for (path, reference) in references.sorted(by: { $0.key < $1.key }) {
      guard let source = sources[path] else { continue }
      do throws(SecretError) { files.append(try file(path, reference, source, inputs)) } catch {
        throw .secret(error)
      }
    }
  }

  private func file(
    _ path: ArtifactPath, _ reference: SecretReference, _ source: SecretSource, _ inputs: BuildInputs
  ) throws(SecretError) -> File {
    let store = inputs.store
    let absent = try SecretError.onHost { () throws(HostError) in try store.missing(among: source.files) }
    guard absent.isEmpty else {
      // A file that was made of another secret must not pass for this one.
      let record = former.records[path].flatMap { $0.sources == source.files ? $0 : nil }
      let kept = try SecretError.onHost { () throws(HostError) in
        record == nil ? nil : try former.bytes(of: path)
      }
      let isKnown = kept != nil || record?.stamp != nil
      return File(
        path: path, reference: reference, state: .missing(absent, kept: kept), record: isKnown ? record : nil)
    }
    let stamps = store.isSealed ? source.files.compactMap { try? store.stamp(of: $0) } : []
    return File(
      path: path, reference: reference,
      state: inputs.withholdsSecrets && reference.isPrivate
        ? .withheld : .written(try source.read(from: store)),
      record: SecretRecord(
        sources: source.files, store: inputs.keys.storeID,
        stamp: stamps.count == source.files.count ? stamps.joined(separator: " ") : nil))
  }

  /// The bytes of the files that the results get.
  var contents: [ArtifactPath: [UInt8]] {
    files.reduce(into: [:]) { contents, file in
      switch file.state {
      case .written(let bytes), .missing(_, let bytes?): contents[file.path] = bytes
      case .withheld, .missing: break
      }
    }
  }

  /// The members of the node's manifest that tell of secrets.
  var manifest: [JSONValue.Member] {
    let missing = files.flatMap { file -> [JSONValue] in
      guard case .missing(let absent, _) = file.state else { return [] }
      return absent.map { .object(["path": .string(file.path.description), "secret": .string($0.path)]) }
    }
    return [
      JSONValue.Member("missing", .array(missing)),
      JSONValue.Member("secrets", .array(files.compactMap { $0.record?.json(at: $0.path) })),
    ]
  }
}

/// The secrets that the results of a build do not have from the store.
public struct SecretOmissions: Sendable {
  /// How many files stay in the encrypted store.
  public private(set) var withheld = 0
  /// How many files need a secret that is not in the store.
  public private(set) var missing = 0
  /// The commands that ask for given secrets.
  private var commands: Set<String> = []
  /// The command that generates the others, which refuses while a given one is missing.
  private var generation: OfferedCommand?

  init() {}

  init(_ secrets: BuiltSecrets, of fleet: Fleet) {
    for file in secrets.files {
      if case .withheld = file.state { withheld += 1 }
      guard case .missing = file.state else { continue }
      missing += 1
      // Each secret of an environment file is also a file of its own.
      if case .variables = file.reference { continue }
      // A secret that has existed is to be found again, not replaced.
      guard file.record == nil else { continue }
      let command: OfferedCommand = fleet.command(supplying: file.reference, on: secrets.node)
      if fleet.givenSecret(behind: file.reference) != nil {
        commands.insert(command.description)
      } else {
        generation = command
      }
    }
  }

  /// What to do about the missing ones.
  public var help: String {
    guard !commands.isEmpty || generation != nil else {
      return "restore the secret store that the previous build had, or name it with --secrets"
    }
    let given: String = commands.sorted { ($0.count, $0) < ($1.count, $1) }.map { "`\($0)`" }.abridged(to: 10)
    return "run "
      + [given, generation.map { "`\($0)`" } ?? ""].filter { !$0.isEmpty }.joined(separator: ", then ")
  }

  mutating func add(_ other: SecretOmissions) {
    withheld += other.withheld
    generation = generation ?? other.generation
    missing += other.missing
    commands.formUnion(other.commands)
  }
}
