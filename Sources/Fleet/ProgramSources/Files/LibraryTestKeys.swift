internal import FleetModel
internal import Host

/// Recognises the keys that libraries publish with their tests, such as tornado/test/test.key. They are not secret.
enum LibraryTestKeys {
  private static let libraryDirectories: Set<String> = [
    "node_modules", "site-packages", "dist-packages", "gems",
  ]
  private static let testDirectories: Set<String> = [
    "test", "tests", "__tests__", "selftest", "spec", "testdata", "fixtures",
  ]

  /// Returns whether a file with a secret is a key in a test directory of an installed library.
  static func isTestKey(_ candidate: ScannedFile, among files: [ScannedFile]) -> Bool {
    let name = candidate.file.name
    let directories = name.split(separator: "/").dropLast().map { $0.lowercased() }
    guard candidate.secret != SecretContent.environmentFile,
      let testIndex = directories.lastIndex(where: testDirectories.contains)
    else { return false }
    // The library's own directory is between the two.
    return directories[..<testIndex].dropLast().contains(where: libraryDirectories.contains)
      || files.contains { isPythonRecord($0, listing: name) }
  }

  /// `pip install --target` uses a directory of any name, but lists each library's files in NAME.dist-info/RECORD.
  private static func isPythonRecord(_ record: ScannedFile, listing name: String) -> Bool {
    guard record.file.name.hasSuffix(".dist-info/RECORD") else { return false }
    let root = record.file.name.split(separator: "/").dropLast(2).map { "\($0)/" }.joined()
    // A record that cannot be read vouches for nothing, so the key is still refused.
    guard name.hasPrefix(root), let bytes = try? HostFile.read(record.path, limit: record.file.size) else {
      return false
    }
    let entry = Array("\(name.dropFirst(root.count)),".utf8)
    return bytes.split(separator: UInt8(ascii: "\n")).contains { $0.starts(with: entry) }
  }
}
