import Glibc

/// The reader that this process fuzzes: `$IMAGEGEN_READER`.
///
/// If `$IMAGEGEN_SEEDS` names a directory, the process writes the seeds of every reader to a subdirectory of its name, and
/// exits. `Tests/Soak/fuzz` learns from it which readers there are.
private let reader: FuzzedReader = {
  if let directory = unsafe getenv("IMAGEGEN_SEEDS").map({ unsafe String(cString: $0) }) {
    for reader in FuzzedReader.allCases {
      do { write(try reader.seeds, to: "\(directory)/\(reader.rawValue)") } catch { fatalError("\(error)") }
    }
    _exit(0)
  }
  let name = unsafe getenv("IMAGEGEN_READER").map { unsafe String(cString: $0) } ?? ""
  guard let reader = FuzzedReader(rawValue: name) else {
    fatalError(
      "IMAGEGEN_READER is one of: \(FuzzedReader.allCases.map { $0.rawValue }.joined(separator: " "))")
  }
  return reader
}()

private func write(_ seeds: [[UInt8]], to directory: String) {
  precondition(unsafe mkdir(directory, 0o755) == 0 || errno == EEXIST, "cannot create \(directory)")
  for (index, seed) in seeds.enumerated() {
    let file = unsafe creat("\(directory)/\(index)", 0o644)
    precondition(unsafe write(file, seed, seed.count) == seed.count, "cannot write to \(directory)")
    close(file)
  }
}

/// libFuzzer calls this with every input, and reports a trap or a hang.
@_cdecl("LLVMFuzzerTestOneInput")
public func testOneInput(_ data: UnsafePointer<UInt8>?, _ count: Int) -> CInt {
  unsafe reader.check(Array(UnsafeBufferPointer(start: data, count: count)))
  return 0
}
