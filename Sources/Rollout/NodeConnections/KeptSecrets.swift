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
  private let marks: Set<Substring>

  /// Reads the lines of describe-secrets.sh.
  init(_ values: [String: String]) {
    record = values["kept.record"].map {
      String(decoding: Base64.decode(Array($0.utf8)) ?? [], as: UTF8.self)
    }
    marks = Set(values["kept.values"]?.split(separator: " ") ?? [])
    files = values.below("kept.file.")
  }

  /// Where a value is; `nil` if it is not kept.
  public func path(of mark: String) -> String? {
    marks.contains(mark[...]) ? "\(Self.directory)/values/\(mark)" : nil
  }
}

extension NodeShell {
  /// Replaces the record of the node's secrets.
  ///
  /// - Parameters:
  ///   - copied: Files of the node that are kept from now on, by mark.
  ///   - deleted: Marks of values that are no longer kept.
  public func keep(record: String, copied: [String: String], deleted: Set<String>, on host: RemoteHost)
    async throws(ConnectionFailure) -> Outcome
  {
    let words = copied.map { "\($0.key)=\($0.value)" } + deleted.sorted()
    return try await command(
      Resource.keepSecrets, [KeptSecrets.directory, "\(record.utf8.count)"] + words,
      input: Array(record.utf8),
      on: host, seconds: 300)
  }

  /// The contents of those of the files that can be read.
  public func contents(of paths: [String], on host: RemoteHost) async throws(ConnectionFailure) -> [[UInt8]] {
    let result = try await step("for path; do echo; base64 -w 0 <\"$path\"; done\n", paths, on: host)
    return result.output.split(separator: 10).compactMap { Base64.decode(Array($0)) }
  }
}
