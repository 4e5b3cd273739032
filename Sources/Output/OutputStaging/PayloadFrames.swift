internal import Compression
public import Digests
internal import Host
internal import Synchronization

/// Payloads as zstd frames, each made once for all nodes of a run, when the first of them asks.
///
/// A manifest states how long its frames are, and it is signed before anything is staged: so they are made while nodes
/// are planned. Until they are staged they lie in files without a name, of which nothing is left however the run ends.
public final class PayloadFrames: Sendable {
  /// The level that zstd has unless told otherwise: what comes after it takes several times as long for a tenth less.
  static let level: Int32 = 3

  private final class Frame: Sendable {
    let size: Int
    let file: HostScratch

    init(size: Int, file: consuming HostScratch) {
      self.size = size
      self.file = file
    }
  }

  /// Where a payload that does not get shorter has none.
  private typealias Made = Result<Frame?, StagingError>

  private let profiles: String
  private let scratch: String
  private let threads: Int
  private let made = Mutex<[SHA256Digest: Made]>([:])
  /// Held while a frame is made: each has all threads, and nodes mostly ask for the same one.
  private let making = Mutex<Void>(())

  init(profiles: String, scratch: String, threads: Int) {
    self.profiles = profiles
    self.scratch = scratch
    self.threads = min(threads, HostMachine.processors)
  }

  /// Makes the frames of some files, several at once: one that is small keeps but one thread busy.
  public func prepare(_ files: [(path: String, digest: SHA256Digest, size: Int)]) async {
    var seen = Set<SHA256Digest>()
    var rest = files.filter { seen.insert($0.digest).inserted }[...]
    await withTaskGroup(of: Void.self) { group in
      for _ in 0..<threads { start(rest.popFirst(), in: &group) }
      while await group.next() != nil { start(rest.popFirst(), in: &group) }
    }
  }

  private func start(
    _ file: (path: String, digest: SHA256Digest, size: Int)?, in group: inout TaskGroup<Void>
  ) {
    guard let file else { return }
    group.addTask {
      let frame = self.make(file.path, digest: file.digest, size: file.size)
      self.made.withLock { $0[file.digest] = frame }
    }
  }

  /// Bytes of a file's frame; `nil` when the file itself has no more. Also when it cannot be made, which `check` says.
  public func size(of path: String, digest: SHA256Digest, size: Int) -> Int? {
    making.withLock { _ in
      let known = made.withLock { $0[digest] } ?? make(path, digest: digest, size: size)
      made.withLock { $0[digest] = known }
      return (try? known.get())?.size
    }
  }

  /// Throws what kept a frame from being made: what was planned without it must not be kept.
  public func check() throws(StagingError) {
    for result in made.withLock({ Array($0.values) }) { _ = try result.get() }
  }

  /// Hands over a frame's bytes in order, as long as `body` wants more; says whether it wanted all of them.
  func read(
    _ digest: SHA256Digest, _ body: ([UInt8]) throws(StagingError) -> Bool
  ) throws(StagingError) -> Bool {
    // Whoever names a frame got its size from here.
    guard let frame = try made.withLock({ $0[digest] })?.get() else {
      throw .notCompressed(path: "\(digest)")
    }
    for offset in stride(from: 0, to: frame.size, by: PieceStream.chunk) {
      let piece = try StagingError.host { () throws(HostError) in
        try frame.file.read(min(PieceStream.chunk, frame.size - offset), at: offset)
      }
      guard try body(piece) else { return false }
    }
    return true
  }

  private func make(_ path: String, digest: SHA256Digest, size: Int) -> Made {
    do throws(StagingError) {
      return .success(try compress(ArtifactSources.path(of: path, in: profiles), digest, size))
    } catch {
      return .failure(error)
    }
  }

  private func compress(
    _ path: String, _ digest: SHA256Digest, _ size: Int
  ) throws(StagingError) -> Frame? {
    var written = 0
    let file: HostScratch
    let isWhole: Bool
    let reader = try StagingError.host { () throws(HostError) in try HostReader(path) }
    guard reader.status.size == size else { throw .changed(path: path) }
    var check = DigestCheck(of: reader, expecting: digest)
    do throws(HostError) {
      let scratch = try HostScratch(in: scratch)
      isWhole = try ZstdFrame.write(size: size, level: Self.level, threads: threads) { () throws(HostError) in
        let piece = try reader.read(PieceStream.chunk)
        check.update(piece)
        return piece
      } put: { piece throws(HostError) in
        try scratch.write(piece)
        written += piece.count
      }
      file = scratch
    } catch {
      throw .host(error)
    }
    guard isWhole else { throw .notCompressed(path: path) }
    try check.finish()
    return written < size ? Frame(size: written, file: file) : nil
  }
}
