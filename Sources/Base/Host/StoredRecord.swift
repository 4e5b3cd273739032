public import Diagnostics
public import Encodings

/// A file in which imagegen keeps state between runs. Reading it tells an absent record from one that cannot be used.
public struct StoredRecord: Sendable {
  /// The reason why an existing record cannot be used.
  public enum ReadError: CommandError, Equatable {
    case unreadable(HostError)
    case damaged(path: String)
    case newerFormat(path: String, version: Int)

    public var failure: CommandFailure {
      switch self {
      case .unreadable(let error): error.failure
      case .damaged(let path):
        CommandFailure(
          status: .findings, message: "\(path) is damaged", help: "restore it from a backup, or delete it")
      case .newerFormat(let path, let version): .laterFormat("\(version)", of: path)
      }
    }
  }

  public let path: String
  private let limits: JSONLimits

  public init(path: String, limits: JSONLimits = .standard) {
    self.path = path
    self.limits = limits
  }

  /// Reads and decodes the record. Returns `nil` only if the file does not exist.
  ///
  /// - Parameter decode: Returns `nil` if the bytes are not a valid record.
  public func read<Value>(decodingWith decode: ([UInt8]) -> Value?) throws(ReadError) -> Value? {
    let bytes: [UInt8]
    do {
      guard try HostFile.status(path) != nil else { return nil }
      bytes = try HostFile.read(path, limit: limits.bytes)
    } catch {
      throw .unreadable(error)
    }
    guard let value = decode(bytes) else { throw .damaged(path: path) }
    return value
  }

  /// Reads and decodes a JSON record with a format version. Returns `nil` only if the file does not exist.
  ///
  /// - Parameters:
  ///   - versionKey: The member that holds the format version.
  ///   - supportedVersion: The newest format that `decode` understands.
  ///   - decode: Returns `nil` if the document is not a valid record.
  public func readJSON<Value>(
    versionKey: String, supportedVersion: Int, decodingWith decode: (JSONValue) -> Value?
  ) throws(ReadError) -> Value? {
    let document = try read { try? JSONReader.parse($0, limits: limits) }
    guard let document else { return nil }
    if case .integer(let version)? = document[versionKey], version > supportedVersion {
      throw .newerFormat(path: path, version: version)
    }
    guard let value = decode(document) else { throw .damaged(path: path) }
    return value
  }
}
