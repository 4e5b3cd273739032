public import Diagnostics
public import Digests

/// What a service runs in place of a program: an image of its release, with the node's Podman, on the host's network.
public struct Container: Sendable {
  /// What is known of an image once its step has run.
  public struct Image: Sendable {
    /// The digest of its configuration, by which Podman knows it.
    public let id: SHA256Digest
    /// As its `USER` says it; empty for root.
    public let user: String
    /// What the service starts in it.
    public var program: String?
    /// The directories that it declares with `VOLUME`.
    public var volumes: [TargetPath] = []

    public init(id: SHA256Digest, user: String) { (self.id, self.user) = (id, user) }
  }

  public static let packages: [String] = ["podman", "catatonit"]

  public let origin: Origin
  /// The OCI directory on the node.
  public let imagePath: TargetPath
  /// The script beside it, which starts the container and runs commands in it.
  public let launcher: TargetPath
  /// What gets the image; `nil` if its source has an error.
  @Indirect public var step: BuildStep?
  public var image: Image?
  /// In place of the image's.
  public var user: String?
  /// In place of the image's, unless it is empty.
  public var entryPoint: [String] = []
  public var workingDirectory: TargetPath?
  /// Besides the usual ones, without `CAP_`.
  public var capabilities: [String] = []
  /// Whether a small init is its first process.
  public let hasInit: Bool

  public init?(of service: Name, hasInit: Bool, origin: Origin) {
    guard let image = TargetPath("/opt/\(service)/image"),
      let script = TargetPath("/opt/\(service)/container")
    else { return nil }
    (self.origin, imagePath, launcher) = (origin, image, script)
    self.hasInit = hasInit
  }
}

/// Where an image comes from.
public indirect enum ContainerSource: Sendable {
  /// A name in the context, which has the tracked files of the step's directory.
  case dockerfile(String, context: ShippedDirectory)
  case registry(ImageReference)
  /// The absolute path of a tar file or an OCI directory.
  case archive(String)

  /// Tells it from other sources of a directory.
  public var words: [String] {
    switch self {
    case .dockerfile(let name, _): ["build", name]
    case .registry(let reference): ["from", reference.description]
    case .archive(let path): ["archive", path]
    }
  }
}

/// The name of an image in a registry, completed as Docker completes it.
public struct ImageReference: Hashable, Sendable, CustomStringConvertible {
  /// `docker.io/library/postgres`.
  public let repository: String
  public let tag: String
  /// Of the manifest, or of the list that has one for each architecture.
  public var digest: SHA256Digest?

  public init?(_ text: String) {
    let halves: [Substring] = text.split(separator: "@", omittingEmptySubsequences: false)
    guard halves.count <= 2, text.utf8.count <= 512 else { return nil }
    if halves.count == 2 {
      guard let digest = SHA256Digest.prefixed(String(halves[1])) else { return nil }
      self.digest = digest
    }
    var parts: [Substring] = halves[0].split(separator: "/", omittingEmptySubsequences: false)
    let hasHost: Bool =
      parts.count > 1 && (parts[0] == "localhost" || parts[0].contains { ".:".contains($0) })
    let host: Substring = hasHost ? parts.removeFirst() : "docker.io"
    let last: [Substring] = parts.removeLast().split(separator: ":", omittingEmptySubsequences: false)
    parts.append(last[0])
    let isWord = { (word: Substring, others: String) -> Bool in
      word.first.map { !"-.:".contains($0) } == true
        && word.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || others.contains($0)) }
    }
    guard last.count <= 2, isWord(host, ".-:"), last.allSatisfy({ isWord($0, "._-") }),
      parts.allSatisfy({ isWord($0, "._-") && !$0.contains(where: \.isUppercase) })
    else { return nil }
    if host == "docker.io", parts.count == 1 { parts.insert("library", at: 0) }
    (repository, tag) = (
      ([host] + parts).joined(separator: "/"), last.count == 2 ? String(last[1]) : "latest"
    )
  }

  /// Without the digest.
  public var description: String { repository + ":" + tag }
}

extension SHA256Digest {
  /// From `sha256:…`, as images have it.
  public static func prefixed(_ text: String) -> SHA256Digest? {
    text.hasPrefix("sha256:") ? SHA256Digest(String(text.dropFirst(7))) : nil
  }
}

extension Target {
  /// Whether its Podman is known to keep a container's variables off the disk: `--transient-store` came with 4.4.
  public var hasTransientContainers: Bool {
    known == .debian13 || known == .ubuntu2404 || known == .ubuntu2604
  }
}

extension Architecture {
  /// As images name it.
  public var imageName: String {
    switch self {
    case .x86_64: "amd64"
    case .aarch64: "arm64"
    }
  }
}
