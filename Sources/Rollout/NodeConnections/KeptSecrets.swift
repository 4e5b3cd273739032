internal import Encodings
internal import Host

/// What a node keeps of its secrets, for root alone: a record, and values under the marks that the record has for them.
public struct KeptSecrets: Hashable, Sendable {
  /// Where they are.
  public static let directory = "/var/lib/imagegen/secrets-history"

  /// `nil` if the node has none yet.
  public let record: String?
  /// SHA-256 of the files that the record and the active release name, by path.
  public let files: [String: String]
  /// Digests of the bundles that the node has, active, kept or staged.
  public let bundles: [String]
  private let marks: Set<Substring>

  /// Reads the lines of describe-secrets.sh.
  init(_ values: [String: String]) {
    record = values["kept.record"].map {
      String(decoding: Base64.decode(Array($0.utf8)) ?? [], as: UTF8.self)
    }
    marks = Set(values["kept.values"]?.split(separator: " ") ?? [])
    files = values.below("kept.file.")
    bundles = (values["kept.sets"] ?? "").split(separator: " ").filter { $0.count >= 64 }.map {
      String($0.prefix(64))
    }
  }

  /// Where a value is; `nil` if it is not kept.
  public func path(of mark: String) -> String? {
    marks.contains(mark[...]) ? "\(Self.directory)/values/\(mark)" : nil
  }
}

extension KeptSecrets {
  /// What changes together with the record.
  public struct Change: Sendable {
    /// Files of the node that are kept from now on, by mark.
    public var copied: [String: String] = [:]
    /// Marks of values that are no longer kept.
    public var deleted: Set<String> = []
    /// Values that a rollout is about to deliver, by mark. If it fails, nothing else on the node has them, and they could not be
    /// blanked in its journal.
    public var tried: [String: [UInt8]] = [:]
    /// Whether those of earlier rollouts go.
    public var dropsTried: Bool = false
    /// Absolute paths of files that go.
    public var leftovers: [String] = []

    public init() {}
  }
}

extension NodeShell {
  /// Replaces the record of the node's secrets.
  public func keep(record: String, _ change: KeptSecrets.Change, on host: RemoteHost)
    async throws(ConnectionFailure)
    -> Outcome
  {
    let tried: TarArchive = change.tried.reduce(into: TarArchive()) {
      $0.add($1.value, as: $1.key, mode: 0o600)
    }
    var words: [String] =
      change.copied.map { "\($0.key)=\($0.value)" } + change.deleted.sorted() + change.leftovers
    if change.dropsTried { words.append("drop-tried") }
    if !change.tried.isEmpty { words.append("add-tried") }
    return try await command(
      Resource.keepSecrets, [KeptSecrets.directory, "\(record.utf8.count)"] + words,
      input: Array(record.utf8) + (change.tried.isEmpty ? [] : tried.bytes), on: host, seconds: 300)
  }

  /// The contents of those of the files that can be read.
  public func contents(of paths: [String], on host: RemoteHost) async throws(ConnectionFailure) -> [[UInt8]] {
    let result = try await step("for path; do echo; base64 -w 0 <\"$path\"; done\n", paths, on: host)
    return result.output.split(separator: 10).compactMap { Base64.decode(Array($0)) }
  }
}
