public import Diagnostics

/// An input of the fleet's flake, pinned or not.
public struct FlakeInput: Sendable {
  /// A revision and the digest of its content, as `flake.lock` holds them.
  public struct Pin: Hashable, Sendable {
    /// Forty hexadecimal digits.
    public var revision: String
    /// `sha256-` and base64: of the tree's NAR.
    public var narHash: String
    /// Seconds since 1970.
    public var lastModified: Int

    /// Makes a pin.
    public init(revision: String, narHash: String, lastModified: Int) {
      self.revision = revision
      self.narHash = narHash
      self.lastModified = lastModified
    }
  }

  /// A directory that becomes a part of the flake.
  public struct Copy: Sendable {
    /// As it is opened.
    public let directory: String
    public let files: [OwnModule.File]

    public init(directory: String, files: [OwnModule.File]) {
      (self.directory, self.files) = (directory, files)
    }
  }

  /// The input's name in `flake.nix`.
  public var name: Sourced<Name>
  /// Its flake reference, with `ref` and `dir`.
  public var url: Sourced<String>
  /// The parts of that reference.
  public var source: FlakeReference
  /// `OWNER/REPOSITORY` of an input that fleet.yaml declares with `github`. Only such an input has a pin there.
  public var github: String?
  /// The branch or tag, where it has a key of its own.
  public var branch: Sourced<String>?
  /// The commit in fleet.yaml.
  public var pin: Sourced<Pin>?
  /// Its own inputs that are replaced by the fleet's inputs of the same names.
  public var follows: [Sourced<Name>]
  /// If not, modules get only its files.
  public var isFlake = true
  /// Of an input with a relative path.
  public var copy: Copy?

  public init(name: Sourced<Name>, url: Sourced<String>, source: FlakeReference, follows: [Sourced<Name>]) {
    (self.name, self.url, self.source, self.follows) = (name, url, source, follows)
  }

  /// `nil` unless `github` is an owner and a repository.
  public init?(
    name: Sourced<Name>, github: Sourced<String>, branch: Sourced<String>?, pin: Sourced<Pin>?,
    follows: [Sourced<Name>]
  ) {
    let url = github.map { repository in "github:" + repository + (branch.map { "/" + $0.value } ?? "") }
    guard let source = FlakeReference(url: url.value) else { return nil }
    self.init(name: name, url: url, source: source, follows: follows)
    (self.github, self.branch, self.pin) = (github.value, branch, pin)
  }

  /// What a fleet gets that does not declare them. Another branch here would move such fleets to another release.
  public static let standard = [
    standard("nixpkgs", "NixOS/nixpkgs", "nixos-25.11", follows: []),
    standard("disko", "nix-community/disko", "latest", follows: ["nixpkgs"]),
  ].compactMap(\.self)

  private static func standard(_ name: String, _ github: String, _ branch: String, follows: [String])
    -> FlakeInput?
  {
    let origin = Origin.standard("fleet.inputs.\(name)")
    guard let name = Name(name) else { return nil }
    return FlakeInput(
      name: Sourced(name, origin), github: Sourced(github, origin), branch: Sourced(branch, origin), pin: nil,
      follows: follows.compactMap(Name.init).map { Sourced($0, origin) })
  }
}

/// The flake.lock beside a fleet.yaml. Its flaws stop only the commands that need it.
public struct LockFile: Sendable {
  public enum Content: Sendable {
    case bytes([UInt8])
    case unreadable(String)
  }

  /// In bytes.
  public static let limit = 16 << 20

  /// Relative to the fleet's directory.
  public let path: String
  public let source: SourceID
  public let content: Content

  public init(path: String, source: SourceID, content: Content) {
    (self.path, self.source, self.content) = (path, source, content)
  }
}

extension Fleet {
  /// The declared inputs and the standard ones, in order of name.
  public var flakeInputs: [FlakeInput] {
    (inputs.values + FlakeInput.standard.filter { inputs[$0.name.value] == nil }).sorted {
      $0.name.value < $1.name.value
    }
  }

  public var nixpkgs: FlakeInput? { flakeInputs.first { $0.name.value.description == "nixpkgs" } }

  /// The release that the nodes get, whatever their state version is; `nil` where nixpkgs follows none.
  public var nixosRelease: NixOSRelease? { nixpkgs.flatMap { NixOSRelease(of: $0.source) } }
}
