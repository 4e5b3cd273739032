internal import Encodings
internal import FleetAccess
internal import Host

/// The directory of `--extra-files`, which stands for the root of the new system.
struct PassedDirectory: Sendable {
  /// The directories that every account of a system must be able to enter.
  private static let sharedDirectories: Set<String> = [
    "/etc", "/etc/ssh", "/home", "/nix", "/opt", "/srv", "/usr", "/var", "/var/lib", "/var/log",
  ]
  /// Larger files are data, and not keys.
  private static let maximumSecretBytes: Int = 1 << 20

  let path: String
  /// Everything but the directories, by its path in the new system.
  private(set) var files: [String: FileStatus] = [:]
  /// The contents of the small files that only their owner can read.
  private(set) var secrets: Set<[UInt8]> = []
  private var objections: [Objection] = []

  /// Lists the directory. Throws if a file cannot be read, or would harm any system.
  ///
  /// - Parameter diskKeys: The contents of the node's disk keys, which no readable file may repeat.
  init(_ path: String, diskKeys: Set<[UInt8]>) throws(Objection) {
    self.path = path
    do throws(HostError) { try addEntries(below: "", diskKeys: diskKeys) } catch {
      throw Objection("cannot get its files: \(error.message)", "make them readable")
    }
    if let objection = objections.first { throw objection }
  }

  private mutating func addEntries(below directory: String, diskKeys: Set<[UInt8]>) throws(HostError) {
    for entry in try HostFile.list(path + directory) {
      let target = directory + "/" + entry.name
      guard let status = try HostFile.status(path + target) else { continue }
      guard status.kind != .directory else {
        checkDirectory(target, mode: status.mode)
        try addEntries(below: target, diskKeys: diskKeys)
        continue
      }
      files[target] = status
      guard status.kind == .file else { continue }
      // nixos-anywhere would find an unreadable file only after the wipe.
      let start = try HostReader(path + target).read(Self.maximumSecretBytes)
      let isHostKey = entry.name.hasPrefix("ssh_host_") && entry.name.hasSuffix("_key")
      if status.mode & 0o077 == 0 {
        if !start.isEmpty, !entry.name.hasSuffix(".pub") { secrets.insert(start) }
      } else if isHostKey || diskKeys.contains(start) {
        objections.append(
          Objection(
            "would get the key \(terminalSafe(target)) in a file that others can read",
            "run `chmod 600 \(shellWord(path + target))`, or remove the file if the system does not need it"))
      }
    }
  }

  private mutating func checkDirectory(_ target: String, mode: UInt16) {
    if target == "/.git" {
      objections.append(
        Objection(
          "would get the repository \(path)/.git as /.git",
          "name a directory inside the repository with --extra-files"))
    } else if Self.sharedDirectories.contains(target), mode & 0o005 != 0o005 {
      objections.append(
        Objection(
          "would get a \(target) that only root can enter, because the directories keep their modes",
          "run `chmod 755 \(shellWord(path + target))`"))
    }
  }
}
