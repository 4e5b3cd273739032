import Digests

/// Writes the index and the parts of a `TreeList`.
public struct TreeListWriter {
  public private(set) var index: [UInt8] = []
  public private(set) var parts: [[UInt8]] = []
  public private(set) var summary: TreeList.Summary = TreeList.Summary()

  /// A part has at least so many lines, and on average four times as many.
  private static let fewestLines: Int = 32

  /// - Parameter entries: Paths relative to the tree, in any order.
  public init(_ entries: [(path: String, kind: TreeList.Kind)]) throws(BundleError) {
    let paths: [[UInt8]] = entries.map { Array($0.path.utf8) }
    var (census, part, lines): (TreeCensus, [UInt8], Int) = (TreeCensus(), [], 0)
    for place in paths.indices.sorted(by: { TreeList.precedes(paths[$0], paths[$1]) }) {
      try census.add(paths[place], entries[place].kind)
      let line: [UInt8] = Self.line(paths[place], entries[place].kind)
      if part.count + line.count > TreeList.partLimit { try close(&part, &lines) }
      part += line
      lines += 1
      if lines >= Self.fewestLines, Self.endsPart(paths[place]) { try close(&part, &lines) }
    }
    try close(&part, &lines)
    summary = census.summary
  }

  private static func line(_ path: [UInt8], _ kind: TreeList.Kind) -> [UInt8] {
    switch kind {
    case .file(let file):
      Array("\(file.isExecutable ? "x" : "f") \(file.digest) \(file.size) ".utf8) + path + [10]
    case .link(let target): Array("l \(target)\t".utf8) + path + [10]
    }
  }

  /// By the path's FNV-1a hash.
  private static func endsPart(_ path: [UInt8]) -> Bool {
    let hash: UInt64 = path.reduce(0xcbf2_9ce4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01b3 }
    return (hash >> 16) % UInt64(3 * fewestLines) == 0
  }

  private mutating func close(_ part: inout [UInt8], _ lines: inout Int) throws(BundleError) {
    guard !part.isEmpty else { return }
    // What a node would refuse is refused here.
    guard try TreeList.entries(in: part).count == lines else { throw .list("has a path with a line break") }
    parts.append(part)
    index += Array(SHA256.digest(of: part).description.utf8) + [10]
    (part, lines) = ([], 0)
  }
}
