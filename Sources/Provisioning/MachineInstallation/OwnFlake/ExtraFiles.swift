internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import Host

/// The files that nixos-anywhere copies into a system from the user's flake, which always include an ssh host key.
struct ExtraFiles: Sendable {
  /// A host key that the operator's files lack.
  private struct NewKey: Sendable {
    let path: String
    let bytes: [UInt8]
  }

  private static let maximumKeyBytes: Int = 1 << 20

  /// The public host key of the installed system, such as `ssh-ed25519 AAAA…`.
  let publicHostKey: String
  /// The operator's directory, which stands for the root of the new system.
  private let directory: String?
  private let newKey: NewKey?

  /// Finds the host key among the operator's files, or makes one. Throws if the system could not use the files.
  init(from passed: PassedDirectory?, for system: OwnConfiguration.Details) throws(Objection) {
    directory = passed?.path
    let paths = passed?.files.keys.sorted() ?? []
    try Self.checkPlaces(of: paths, in: system)
    let keys =
      system.hostKeys.filter { $0.type == "ed25519" } + system.hostKeys.filter { $0.type != "ed25519" }
    let given = keys.lazy.compactMap { key in paths.first { Self.isFile($0, of: key, in: system) } }.first
    if let passed, let given {
      publicHostKey = try Self.readPublicKey(at: passed.path + given, status: passed.files[given])
      newKey = nil
    } else {
      let key = try Self.chooseNewKey(among: keys, beside: paths, in: system)
      try Self.checkDecryption(withNewKey: key, beside: paths, in: system)
      let (bytes, publicKey) = try Self.makeKey(ofType: key.type)
      publicHostKey = publicKey
      newKey = NewKey(path: key.place, bytes: bytes)
    }
  }

  /// Returns the directory for nixos-anywhere. With a new key, that is a copy in the private directory.
  func prepareDirectory(in privateDirectory: String) throws(HostError) -> String {
    guard let newKey else { return directory ?? privateDirectory }
    let copy = privateDirectory + "/extra-files"
    // The script's umask gives new directories the modes that the system's own have.
    let script = """
      set -e; umask 022; mkdir "$1"; [ -z "$2" ] || cp -a "$2/." "$1"
      mkdir -p "$1${3%/*}"; umask 077; cat >"$1$3"
      """
    let result = try HostProgram.run(
      ["sh", "-c", script, "sh", copy, directory ?? "", newKey.path], input: newKey.bytes)
    guard result.status == 0 else {
      throw HostError(operation: "copy the files (\(result.lastErrors)) to", path: copy, errno: 5)
    }
    return copy
  }

  private static func checkPlaces(of paths: [String], in system: OwnConfiguration.Details) throws(Objection) {
    if let lost = paths.first(where: system.isInMemory) {
      throw Objection(
        "would lose \(terminalSafe(lost)) at its first boot, because \(system.mountPoint(of: lost)) is in memory",
        "move the file to a path on a disk in the directory of --extra-files, such as persist\(terminalSafe(lost))"
      )
    }
    if let missing = system.initrdHostKeys.first(where: {
      !paths.contains($0) && !system.hostKeys.map(\.place).contains($0)
    }) {
      throw Objection(
        "needs \(missing) for the sshd of its initrd",
        "create DIR\(missing) with ssh-keygen, and add --extra-files DIR")
    }
  }

  /// Modules that we cannot read may keep a key at the same path below another file system, such as /persist.
  private static func isFile(
    _ path: String, of key: OwnConfiguration.HostKey, in system: OwnConfiguration.Details
  )
    -> Bool
  {
    path == key.place
      || key.place == key.path && path.hasSuffix(key.path) && system.mountPoint(of: path) != "/"
        && !system.initrdHostKeys.contains(path)
  }

  private static func chooseNewKey(
    among keys: [OwnConfiguration.HostKey], beside paths: [String], in system: OwnConfiguration.Details
  ) throws(Objection) -> OwnConfiguration.HostKey {
    let name = { (path: String) in path.split(separator: "/").last }
    for key in keys {
      guard
        let stray = paths.first(where: { name($0) == name(key.path) && !system.initrdHostKeys.contains($0) })
      else { continue }
      throw Objection(
        "would not use the host key \(terminalSafe(stray)), because its sshd gets that key from \(key.place)",
        "move the key to that path in the directory of --extra-files")
    }
    guard let key = keys.first(where: { !system.isInMemory($0.place) && !$0.place.hasPrefix("/run/") }) else {
      throw Objection(
        "has no host key on a disk, so its key would change at each boot",
        "set `services.openssh.hostKeys` to a path on a disk, or pass the key that a module restores with --extra-files"
      )
    }
    if let link = paths.first(where: { key.place.hasPrefix($0 + "/") }) {
      throw Objection(
        "cannot get a host key at \(key.place), because \(terminalSafe(link)) of --extra-files is no directory",
        "make it a directory")
    }
    return key
  }

  /// Nobody can have encrypted a secret for a key that does not exist yet.
  private static func checkDecryption(
    withNewKey key: OwnConfiguration.HostKey, beside paths: [String], in system: OwnConfiguration.Details
  ) throws(Objection) {
    guard system.decryptionKeys.contains(key.place), !system.decryptionKeys.contains(where: paths.contains)
    else { return }
    throw Objection(
      "could not read its secrets with a new host key, because sops-nix or agenix decrypts them with that key",
      "put the key that they are encrypted for at DIR\(key.place), and add --extra-files DIR")
  }

  /// sshd refuses a key that others can read, and ssh-keygen does the same.
  private static func readPublicKey(at path: String, status: FileStatus?) throws(Objection) -> String {
    guard status?.kind == .file else {
      throw Objection("would get a link in place of the host key \(path)", "put the key itself there")
    }
    return try runKeygen(
      ["-y", "-P", "", "-f", path], help: "give it a private key without a passphrase, with mode 600")
  }

  private static func makeKey(ofType type: String) throws(Objection) -> (bytes: [UInt8], publicKey: String) {
    let directory = try PrivateDirectory { _ in }
    defer { try? HostFile.removeTree(directory.path) }
    let (path, help) = (directory.path + "/key", "pass a key of your own with --extra-files")
    _ = try runKeygen(["-q", "-t", type, "-N", "", "-C", "", "-f", path], help: help)
    let publicKey = try runKeygen(["-y", "-f", path], help: help)
    do throws(HostError) { return (try HostFile.read(path, limit: maximumKeyBytes), publicKey) } catch {
      throw Objection("has no usable host key: \(error.message)", help)
    }
  }

  /// Runs ssh-keygen, and returns the first two words of its output.
  private static func runKeygen(_ arguments: [String], help: String) throws(Objection) -> String {
    let result: HostProgram.Result
    do throws(HostError) { result = try HostProgram.run(["ssh-keygen"] + arguments) } catch {
      throw Objection("has no usable host key: \(error.message)", "install OpenSSH's client")
    }
    guard result.status == 0 else { throw Objection("has no usable host key: \(result.lastErrors)", help) }
    return String(decoding: result.output, as: UTF8.self).split(whereSeparator: \.isWhitespace).prefix(2)
      .joined(separator: " ")
  }
}
