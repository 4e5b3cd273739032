internal import Diagnostics
internal import Digests
internal import FleetModel
internal import Host

/// A file of a program, read once.
struct ScannedFile {
  let file: Program.PayloadFile
  /// Its first bytes.
  let start: [UInt8]
  /// Whether only its owner can read it.
  let isOwnersOnly: Bool
  /// What secret it is, such as `a private key`.
  let secret: String?

  /// - Parameter source: Gives a member's path relative to the fleet's directory.
  static func scan(
    _ members: [FileTree.Member], rule: Rule, source: (FileTree.Member) -> String
  ) throws(ShippingFlaw) -> [ScannedFile] {
    var (files, size) = ([ScannedFile](), 0)
    for member in members {
      guard member.name.isEmpty || TargetPath.root.holding(member.name) != nil else {
        throw ShippingFlaw(
          rule, "has \(member.name.debugDescription), which cannot be a name on a node",
          help: "rename it: names are UTF-8 without control characters")
      }
      do throws(HostError) {
        let reader = try HostReader(member.path)
        size += reader.status.size
        if size > ProfileLimits.payloadBytes { break }
        let (digest, start) = try PayloadInspection.digest(of: reader, keeping: SecretContent.length)
        let file = Program.PayloadFile(
          name: member.name, source: source(member), digest: digest, size: reader.status.size,
          isExecutable: member.isExecutable)
        files.append(
          ScannedFile(
            file: file, start: Array(start.prefix(PayloadContent.length)),
            isOwnersOnly: reader.status.mode & 0o044 == 0,
            secret: SecretContent.kind(of: start, names: [member.name, member.path].map(FileTree.name))))
      } catch {
        let shown = HostError(operation: error.operation, path: source(member), errno: error.errno)
        throw ShippingFlaw(rule, "is not complete: \(shown.message)", help: "make the file readable")
      }
    }
    guard size <= ProfileLimits.payloadBytes else {
      throw ShippingFlaw(rule, "is larger than 1 GiB", help: "leave out what the program does not need")
    }
    return files
  }

  /// The file as the executable of a program.
  func payload(origin: Origin, digest digestOrigin: Origin) -> Program.Payload {
    var payload = Program.Payload(
      path: Sourced(file.source, origin), digest: Sourced(file.digest, digestOrigin), size: file.size)
    payload.architecture = PayloadContent.architecture(of: start)
    payload.interpreter = PayloadContent.interpreter(of: start)
    return payload
  }
}
