internal import Artifacts
internal import Host

extension ComparedFiles {
  /// The files on disk, each at the location that `locate` returns for its path.
  init(locate: @escaping (String) -> String) {
    self.init(
      names: { (try? HostFile.list(locate($0)).map(\.name)) ?? [] },
      read: { path, count in try? HostReader(locate(path)).read(count) })
  }

  /// What a build writes, as far as it is text: copied files and secrets are not read.
  init(_ artifacts: [Artifact]) {
    let contents = Dictionary(artifacts.map { ($0.path.description, $0.content) }) { first, _ in first }
    self.init(
      names: { directory in
        let paths = contents.keys.filter { $0.hasPrefix(directory + "/") }
        return Set(paths.map { String($0.dropFirst(directory.count + 1).prefix { $0 != "/" }) }).sorted()
      },
      read: { path, count in
        switch contents[path] {
        case .bytes(let bytes): Array(bytes.prefix(count))
        case .concatenation(let pieces): Self.start(of: pieces, count)
        case .file, .hardLink, .secret, .link, nil: nil
        }
      })
  }

  /// The bytes before the first piece that is a file.
  private static func start(of pieces: [Artifact.Piece], _ count: Int) -> [UInt8] {
    var start: [UInt8] = []
    for case .bytes(let bytes) in pieces.prefix(while: { if case .bytes = $0 { true } else { false } }) {
      start += bytes.prefix(count - start.count)
    }
    return start
  }
}
