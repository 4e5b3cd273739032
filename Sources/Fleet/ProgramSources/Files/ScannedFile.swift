public import Diagnostics
internal import Digests
public import FleetModel
internal import Host

/// A file of a program, read once.
public struct ScannedFile: Sendable {
  public let file: Program.PayloadFile
  /// Where it is read.
  let path: String
  /// See `FileTree.Member`.
  let link: String?
  /// Whether Git LFS has left it in place of the file.
  let isPointer: Bool
  /// Whether only its owner can read it.
  let isOwnersOnly: Bool
  /// What secret it is, such as `a private key`.
  let secret: String?
  /// What it was compiled for.
  let architecture: Architecture?

  /// Reads its first bytes, which would take much room for all files.
  public func start(_ rule: Rule) throws(ShippingFlaw) -> [UInt8] {
    do throws(HostError) { return try HostReader(path).read(PayloadContent.scriptLength) } catch {
      throw Self.flaw(rule, error, in: file.source)
    }
  }

  private static func flaw(_ rule: Rule, _ error: HostError, in source: String) -> ShippingFlaw {
    let shown = HostError(operation: error.operation, path: source, errno: error.errno)
    return ShippingFlaw(rule, "is not complete: \(shown.message)", help: "make the file readable")
  }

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
        if size > PayloadContent.sizeLimit { break }
        let (digest, start) = try PayloadContent.digest(of: reader, keeping: SecretContent.length)
        var file = Program.PayloadFile(
          name: member.name, source: source(member), digest: digest, size: reader.status.size,
          isExecutable: member.isExecutable)
        if member.isExecutable { file.interpreter = PayloadContent.interpreter(of: start) }
        files.append(
          ScannedFile(
            file: file, path: member.path, link: member.link, isPointer: PayloadContent.isPointer(start),
            isOwnersOnly: reader.status.mode & 0o044 == 0,
            secret: SecretContent.kind(of: start, names: [member.name, member.path].map(FileTree.name)),
            architecture: PayloadContent.architecture(of: start)))
      } catch {
        throw flaw(rule, error, in: source(member))
      }
    }
    guard size <= PayloadContent.sizeLimit else {
      throw ShippingFlaw(rule, "is larger than 1 GiB", help: "leave out what the program does not need")
    }
    return files
  }

  /// Returns the file as the executable of a program.
  ///
  /// - Parameters:
  ///   - start: The file's first bytes, whose ELF header or `#!` line says what it needs to run.
  ///   - origin: Where a profile names the file.
  ///   - digestOrigin: Where a profile states its digest, or else the same place.
  public func makePayload(startingWith start: [UInt8], origin: Origin, digestOrigin: Origin)
    -> Program.Payload
  {
    var payload = Program.Payload(
      path: Sourced(file.source, origin), digest: Sourced(file.digest, digestOrigin), size: file.size)
    PayloadContent.describe(&payload, startingWith: start)
    return payload
  }
}

extension ShippedDirectory {
  /// - Parameter links: Those that stay links. They lead to paths in `root`.
  convenience init(
    _ files: [ScannedFile], keeping links: [(name: String, path: String, target: String)], in root: String
  ) {
    let kept: Set<String?> = Set(links.map(\.path))
    self.init(
      files: files.filter { !kept.contains($0.link) }.map(\.file),
      links: links.map { Link(name: $0.name, target: FileTree.relative($0.target, to: root) ?? "") },
      copies: links.isEmpty ? nil : files.map(\.file))
  }
}
