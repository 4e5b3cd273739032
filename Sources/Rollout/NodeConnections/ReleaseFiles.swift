internal import Encodings
internal import Host

extension NodeShell {
  /// Reads the same file of several releases that a node has.
  ///
  /// - Parameter path: The file's path in a release, relative to the root.
  /// - Returns: For each release the file's bytes, or `nil` if it has no such file. There is no list if a file is unreadable.
  public func fetchFile(_ path: String, of releases: [NodeStatus.Release], on host: RemoteHost)
    async throws(ConnectionFailure) -> (contents: [[UInt8]?]?, outcome: Outcome)
  {
    let script = """
      path=$1
      shift
      for root; do
        ls "$root/" >/dev/null || exit
        if [ -e "$root/$path" ]; then text=$(base64 -w 0 "$root/$path") || exit; else text=-; fi
        echo "file $text"
      done

      """
    let result = try await step(script, [path] + releases.map(\.rootDirectory), on: host)
    let texts = AnswerLines(result.output).lists["file"] ?? []
    guard result.status == 0, texts.count == releases.count else { return (nil, Outcome(result)) }
    return (texts.map { $0 == "-" ? nil : Base64.decode(Array($0.utf8)) ?? [] }, Outcome(result))
  }
}

extension NodeStatus.Release {
  /// The directory in which a node that has this release keeps its files.
  fileprivate var rootDirectory: String { id.hasPrefix("/") ? id : "/var/lib/imagegen/releases/\(id)/files" }
}
