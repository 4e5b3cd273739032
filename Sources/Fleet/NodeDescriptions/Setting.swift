public import Artifacts
public import Digests

/// A named part of a node that is compared as a whole, such as a file, a flake input or a group of NixOS options.
///
/// The generator that writes the part also says what a change to it means.
public struct Setting: Equatable, Sendable {
  /// A file on the node is named by its absolute path.
  public let name: String
  /// A text that changes whenever the part does, usually its digest.
  public var fingerprint: String
  /// The files of the output that are made from it, as `OutputFile` names them.
  public var files: [String]
  /// What a change means, apart from its effect on the units that read the setting.
  public var meaning: ChangeMeaning?
  /// What it means to gain the setting, if that differs from a change.
  public var addition: ChangeMeaning?
  /// What it means to lose the setting, if that differs from a change.
  public var removal: ChangeMeaning?
  /// The revision at which a flake input is locked.
  public var revision: String?

  public init(_ name: String, fingerprint: String, files: [String], meaning: ChangeMeaning? = nil) {
    self.name = name
    self.fingerprint = fingerprint
    self.files = files
    self.meaning = meaning
  }

  public init(_ name: String, digest: SHA256Digest, files: [String], meaning: ChangeMeaning? = nil) {
    self.init(name, fingerprint: digest.description, files: files, meaning: meaning)
  }

  /// Creates a setting that stands for whole files, or returns `nil` if there are none. None of them may be a secret.
  public init?(_ name: String, covering artifacts: [Artifact], meaning: ChangeMeaning) {
    guard !artifacts.isEmpty else { return nil }
    var hash = SHA256()
    for artifact in artifacts {
      hash.update(Array("\0\(artifact.path)\0".utf8))
      switch artifact.content {
      case .bytes(let bytes): hash.update(bytes)
      case .file(_, let digest, _), .hardLink(_, let digest, _): hash.update(digest.bytes)
      case .link(let target): hash.update(Array(target.utf8))
      case .secret, .concatenation: preconditionFailure("\(artifact.path) has no content to describe")
      }
    }
    self.init(
      name, digest: hash.finish(), files: artifacts.map { OutputFile.name(of: $0.path.description) },
      meaning: meaning)
  }
}
