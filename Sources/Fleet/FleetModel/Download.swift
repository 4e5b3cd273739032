public import Digests

/// A file on a web server, which the operator's machine fetches and verifies.
public struct Download: Sendable {
  public let url: Sourced<String>
  public let digest: Sourced<SHA256Digest>
  /// The name of a top directory that an archive keeps. Any other single top directory is left out.
  public var keptDirectory: String = ""

  public init(url: Sourced<String>, digest: Sourced<SHA256Digest>) {
    self.url = url
    self.digest = digest
  }

  /// The last part of the URL's path.
  public var fileName: String {
    String(url.value.prefix { $0 != "?" && $0 != "#" }.split(separator: "/").last ?? "")
  }

  /// Whether it is unpacked, because its name ends in `.tar`, `.tar.*`, `.tgz` or `.zip`.
  public var isArchive: Bool {
    let endings = fileName.lowercased().split(separator: ".", omittingEmptySubsequences: false).dropFirst()
      .suffix(2)
    return endings.contains("tar") || endings.last == "tgz" || endings.last == "zip"
  }
}

/// An entry of `files` with a `url`. Without NixOS, an archive becomes a `ServiceDirectory` instead.
public struct DownloadedFile: Sendable {
  public let name: Sourced<Name>
  public let path: Sourced<TargetPath>
  public let step: BuildStep
  public var mode: FileMode = FileMode(0o644)
  public var owner: AccountName = .root
  /// Its group, or `nil` for that of its owner.
  public var group: AccountName?
  /// Whether a change restarts a service that reloads for others.
  public var restarts: Bool = false
  /// The file on the operator's machine, or `nil` before it is downloaded.
  public var content: Program.Payload?

  public init(name: Sourced<Name>, path: Sourced<TargetPath>, step: BuildStep) {
    self.name = name
    self.path = path
    self.step = step
  }
}
