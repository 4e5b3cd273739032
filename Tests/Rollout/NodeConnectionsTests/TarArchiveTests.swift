import Host
import NodeConnections
import Testing

struct TarArchiveTests {
  @Test(arguments: [(1, 0), (100, 511), (101, 512), (255, 513)])
  func `tar unpacks names and contents of any length, with their modes`(length: Int, size: Int) throws {
    let directory = try HostFile.makeTemporaryDirectory(prefix: "tar-archive", in: "/tmp")
    defer { try? HostFile.removeTree(directory) }
    let content = (0..<size).map { UInt8(truncatingIfNeeded: $0) }
    let files: [(String, UInt16)] = [(String(repeating: "n", count: length), 0o600), ("etc/ca.crt", 0o644)]
    var archive = TarArchive()
    for (path, mode) in files { archive.add(content, as: path, mode: mode) }
    let result = try HostProgram.run(
      ["tar", "-C", directory, "--no-same-owner", "-xpf", "-"], input: archive.bytes)
    #expect(result.status == 0 && result.errors.isEmpty)
    for (path, mode) in files {
      #expect(try HostFile.read("\(directory)/\(path)", limit: 1024) == content)
      #expect(try HostFile.status("\(directory)/\(path)")?.mode == mode)
    }
  }
}
