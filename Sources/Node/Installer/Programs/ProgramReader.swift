internal import BundleReading
internal import Bundles
internal import Digests
internal import InstallerCalls

/// Reads the headers of programs and libraries, from the host, the bundle or an earlier release.
final class ProgramReader {
  enum Format {
    case elf(ELFFile)
    case elf32
    case damagedELF
    /// A script, with the text after its `#!`.
    case script(String)
    /// A compressed file that is too large to unpack in memory.
    case notRead
    case other
  }

  private typealias Read = (_ offset: Int, _ count: Int) throws(InstallerError) -> [UInt8]?

  private static let unpackedSizeLimit: Int = 8 << 20

  let files: PlannedFileSystem
  private let bundle: OpenBundle
  private let keptBlobs: KeptBlobs
  private var formats: [String: Format] = [:]

  init(_ files: PlannedFileSystem, bundle: OpenBundle, keptBlobs: KeptBlobs) {
    self.files = files
    self.bundle = bundle
    self.keptBlobs = keptBlobs
  }

  /// Returns the executable format of a file, with its headers. Each file is read only once.
  func format(of location: PlannedFileSystem.Location) throws(InstallerError) -> Format {
    if let format = formats[location.path] { return format }
    let format = try readFormat(of: location)
    formats[location.path] = format
    return format
  }

  /// Determines a file's format by reading it from the host, the bundle or an earlier release.
  private func readFormat(of location: PlannedFileSystem.Location) throws(InstallerError) -> Format {
    switch location.entry {
    case .hostFile(let size):
      return try parseHostFile(at: location.path, size: size)
    case .bundleFile(let file) where bundle.isPacked(file):
      guard let bytes = try bundle.text(of: file, limit: Self.unpackedSizeLimit) else { return .notRead }
      return try Self.parse(size: bytes.count) { offset, count throws(InstallerError) in
        Array(bytes[offset..<(offset + count)])
      }
    case .bundleFile(let file):
      return try Self.parse(size: file.size) { offset, count throws(InstallerError) in
        try bundle.piece(of: file, at: offset, count: count)
      }
    case .treeFile(let content) where bundle.trees.has(content.digest):
      return try Self.parse(size: content.size) { offset, count throws(InstallerError) in
        try bundle.trees.piece(of: content.digest, at: offset, count: count)
      }
    case .treeFile(let content):
      let copy = try keptBlobs.requireCopy(
        of: content, expectedAt: files.profilePath(of: location.path) ?? "")
      return try parseHostFile(at: copy, size: content.size)
    case .directory, .link, nil:
      return .other
    }
  }

  /// Determines the format of a file on the node's disk.
  private func parseHostFile(at path: String, size: Int) throws(InstallerError) -> Format {
    let tree = keptBlobs.tree
    return try Self.parse(size: size) { offset, count throws(InstallerError) in
      try tree.withFile(path) { file throws(InstallerError) in
        var buffer = [UInt8](repeating: 0, count: count)
        return try tree.fill(&buffer, from: file, at: offset, path) == count ? buffer : nil
      }
    }
  }

  /// Determines whether a file is a script or an ELF file, reading only the parts that are needed.
  private static func parse(size: Int, reading read: Read) throws(InstallerError) -> Format {
    guard size > 0, let head = try read(0, min(size, 256)) else { return .other }
    if let line = String(decoding: head.prefix { $0 != ASCII.newline }, as: UTF8.self).removingPrefix("#!") {
      return .script(line)
    }
    guard ELFFile.isELF(head) else { return .other }
    if ELFFile.is32Bit(head) { return .elf32 }
    var readError: InstallerError?
    do throws(ELFFile.FormatError) {
      let file = try ELFFile { offset, count in
        guard offset <= size, count <= size - offset else { return nil }
        do throws(InstallerError) {
          return try read(offset, count)
        } catch {
          readError = error
          return nil
        }
      }
      return .elf(file)
    } catch {
      if let readError { throw readError }
      return .damagedELF
    }
  }
}
