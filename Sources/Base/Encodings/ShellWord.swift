/// A word of a POSIX shell command: quoted where the shell would read it otherwise.
public func shellWord(_ word: String) -> String {
  let isPlain = word.utf8.allSatisfy {
    (43...58).contains($0) || (64...90).contains($0) || (97...122).contains($0) || [37, 61, 95].contains($0)
  }
  if isPlain, !word.isEmpty { return word }
  // By bytes: a quote with a combining mark after it is another character to Swift, and still a quote to the shell.
  let escaped = word.utf8.flatMap { $0 == 39 ? [39, 92, 39, 39] as [UInt8] : [$0] }
  return String(decoding: [39] + escaped + [39], as: UTF8.self)
}
