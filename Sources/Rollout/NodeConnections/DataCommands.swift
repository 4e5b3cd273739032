internal import Bundles
internal import Encodings
internal import Host

/// What a node has in a data directory.
public struct DirectoryContent: Hashable, Sendable {
  public let files: Int
  public let bytes: Int
  /// When a file was last written, in seconds since 1970. Copies keep that.
  public let newest: Int
  /// Its path without links.
  public let place: String

  init?(_ line: String) {
    let words: [Substring] = line.split(separator: " ", maxSplits: 3)
    let numbers: [Int] = words.prefix(3).compactMap { Int($0) }
    guard words.count == 4, numbers.count == 3 else { return nil }
    (files, bytes, newest, place) = (numbers[0], numbers[1], numbers[2], String(words[3]))
  }

  public var isEmpty: Bool { files == 0 }

  public func isCopy(of other: Self) -> Bool {
    (files, bytes, newest) == (other.files, other.bytes, other.newest)
  }

  /// Whether the other one has been written to since this copy was made, or the copy was cut off.
  public func lags(behind other: Self) -> Bool { newest < other.newest || bytes < other.bytes }
}

extension NodeShell {
  /// Looks into directories. The contents are `nil` if the node could not read them all.
  public func contents(of directories: [String], on host: RemoteHost) async throws(ConnectionFailure)
    -> (contents: [DirectoryContent]?, outcome: Outcome)
  {
    guard !directories.isEmpty else { return ([], Outcome()) }
    let result: HostProgram.Result = try await step(
      Resource.describeData, directories, on: host, seconds: 900)
    let found: [DirectoryContent] = (AnswerLines(result.output).lists["data"] ?? []).compactMap {
      DirectoryContent($0)
    }
    return (result.status == 0 && found.count == directories.count ? found : nil, Outcome(result))
  }

  /// Counts the files in each directory that are unchanged copies from /etc/skel. The counts are `nil` after an error.
  public func countSkeletonFiles(in directories: [String], on host: RemoteHost)
    async throws(ConnectionFailure)
    -> (counts: [Int]?, outcome: Outcome)
  {
    let result = try await step(Resource.countSkeleton, directories, on: host)
    let counts = (AnswerLines(result.output).lists["skeleton"] ?? []).compactMap { Int($0) }
    return (result.status == 0 && counts.count == directories.count ? counts : nil, Outcome(result))
  }

  /// `NodeStatus.directories` of a node whose own installer is too old to tell; `nil` if this one cannot either.
  public func directories(asking installer: [UInt8], on host: RemoteHost) async throws(ConnectionFailure)
    -> [String]?
  {
    let result: HostProgram.Result = try await step(
      Resource.borrowInstaller + "installer status --json\n", ["\(installer.count)"], input: installer,
      on: host,
      seconds: 300)
    return result.output.split(separator: 10).lazy.compactMap { line -> [String]? in
      (try? JSONReader.parse(Array(line))).flatMap(InstallerStatus.init)?.directories
    }.first
  }

  /// Makes room for a restore of this data, and returns what of it still waits for one.
  public func beginRestore(of names: [String], run: String, on host: RemoteHost)
    async throws(ConnectionFailure)
    -> (waiting: [String], outcome: Outcome)
  {
    let result: HostProgram.Result = try await restoreStep("restore", names, run, host)
    return (names.filter(result.output.textLines.contains), Outcome(result))
  }

  public func finishRestore(of names: [String], run: String, on host: RemoteHost)
    async throws(ConnectionFailure)
    -> Outcome
  {
    Outcome(try await restoreStep("restored", names, run, host))
  }

  private func restoreStep(_ verb: String, _ names: [String], _ run: String, _ host: RemoteHost)
    async throws(ConnectionFailure) -> HostProgram.Result
  {
    try await step(
      "exec imagegen-install \"$@\"\n", [verb, "--json", "--run", run] + names, on: host, seconds: 4200)
  }
}
