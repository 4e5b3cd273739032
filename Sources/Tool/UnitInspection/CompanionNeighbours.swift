internal import CompanionLint
internal import Diagnostics
internal import Host

/// What an editor may offer in a Quadlet or a file of networkd, with the files that are read with it.
public struct CompanionNeighbours {
  private let words: CompanionWords
  private let registry: SourceRegistry
  private let directory: String

  /// `nil` for any other file.
  ///
  /// - Parameter path: Absolute.
  public init?(of path: String, bytes: [UInt8]) {
    guard CompanionReader.mayBe(path) else { return nil }
    let parent: String = WorkingFolder.parent(of: path)
    directory = CompanionFile.hasDropIns(parent) ? WorkingFolder.parent(of: parent) : parent
    var reader: CompanionReader = CompanionReader(SourceRegistry(), wantsAll: true)
    reader.read(directory, place: directory)
    var registry: SourceRegistry = reader.registry
    let set: CompanionSet = CompanionSet(
      reader.files + CompanionReader.quadlets(around: directory, except: [directory], &registry))
    guard
      let words = CompanionWords(
        path: UnitSourceNames.withoutTemplateSuffixes(path), bytes: bytes, among: set)
    else {
      return nil
    }
    (self.words, self.registry) = (words, registry)
  }

  public var sections: [String] { words.sections }
  /// The manual page that describes the keys.
  public var manual: String { words.manual }

  /// `nil` in the sections that a Quadlet has for systemd.
  public func keys(in section: String) -> [String]? { words.keys(in: section) }

  public func values(of key: String, in section: String) -> [String] { words.values(of: key, in: section) }

  /// The files that the text at an offset names.
  public func files(namedAt offset: Int) -> [String] {
    let paths: [String] = words.path(at: offset).map { [WorkingFolder(directory).absolute($0)] } ?? []
    return paths + words.sources(namedAt: offset).compactMap(registry.path).map(WorkingFolder().absolute)
  }
}
