internal import Host

/// What Nix must not copy to its store, which every user can read.
public struct PrivateFiles: Sendable {
  private let secrets: String
  private let out: String

  /// Takes the directories with the secrets and with the results of all fleets.
  public init(secrets: String, out: String) {
    (self.secrets, self.out) = (Self.real(secrets), Self.real(out))
  }

  /// Absolute, without links.
  public var directories: [String] { [secrets, out] }

  /// Whether a file is a plain secret or a result of any fleet. The same directories may hold files of sops or agenix.
  public func contains(_ path: String) -> Bool {
    let parts = { (top: String) in
      WorkingFolder.relative(path, to: top)?.split(separator: "/", maxSplits: 1).map(String.init) ?? []
    }
    if let fleet = parts(out).first,
      [".deploy", ".images", ".lab"].contains(fleet)
        || (try? HostFile.status("\(out)/\(fleet)/fleet.json")) != nil
    {
      return true
    }
    let stored = parts(secrets)
    guard stored.count == 2, let file = SecretFile(stored[1]) else { return false }
    return SecretFolder("\(secrets)/\(stored[0])").hasPlainSecret(file)
  }

  /// The first entry with one of these names, at any depth.
  public static func search(_ directory: String, for names: Set<String>) -> String? {
    for entry in (try? HostFile.list(directory)) ?? [] {
      let path = directory + "/" + entry.name
      if names.contains(entry.name) { return path }
      if entry.kind == .directory, let found = search(path, for: names) { return found }
    }
    return nil
  }

  /// Absolute and without links; it need not exist.
  public static func real(_ path: String) -> String {
    guard let result = try? HostProgram.run(["realpath", "--canonicalize-missing", "--", path]),
      result.status == 0
    else { return WorkingFolder().absolute(path) }
    return String(decoding: result.output.dropLast(), as: UTF8.self)
  }
}
