public import Diagnostics
public import Digests
internal import Encodings
internal import FleetModel
internal import Host

/// `images.lock` beside fleet.yaml: the digest of each image that a service takes from a registry.
public struct ImageLock: Sendable {
  public let path: String
  /// By complete name.
  public var digests: [String: SHA256Digest] = [:]

  /// What the file had when it was read, or `nil` if it was missing.
  private var formerBytes: [UInt8]?

  /// An empty one if the file is missing.
  public init(inFleetDirectory directory: String) throws(CommandFailure) {
    path = directory + "/images.lock"
    let bytes: [UInt8]
    do throws(HostError) {
      guard try HostFile.status(path) != nil else { return }
      bytes = try HostFile.read(path, limit: 1 << 20)
    } catch {
      throw .environment(error)
    }
    formerBytes = bytes
    let damaged: CommandFailure = CommandFailure(
      status: .findings, message: "\(path) is not a lock of images",
      help: "restore it from git; or remove it, and run `imagegen pin`")
    guard let document = try? JSONReader.parse(bytes), let version = document["version"]?.number else {
      throw damaged
    }
    guard version <= 1 else { throw .laterFormat("\(version)", of: path) }
    guard let members = document["images"]?.members else { throw damaged }
    for member in members {
      guard let digest = member.value.text.flatMap(SHA256Digest.prefixed) else { throw damaged }
      digests[member.key] = digest
    }
  }

  public func write() throws(CommandFailure) {
    let images: [JSONValue.Member] = digests.sorted { $0.key < $1.key }.map {
      JSONValue.Member($0.key, .string("sha256:\($0.value)"))
    }
    let document: JSONValue = .object(["version": .integer(1), "images": .object(images)])
    do throws(HostError) {
      if let formerBytes {
        try HostFile.rewrite([(path, formerBytes, document.pretty)])
      } else {
        try HostFile.rewrite([], creating: [(path, document.pretty)])
      }
    } catch {
      throw .environment(error)
    }
  }
}
