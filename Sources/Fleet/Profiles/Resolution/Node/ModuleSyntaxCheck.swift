internal import Diagnostics
internal import Host

/// Checks the syntax of the user's Nix files: with Nix where it is installed, and otherwise with imagegen's own parser.
struct ModuleSyntaxCheck {
  struct File: Sendable {
    let folder: ProfileFolder
    /// The path in the fleet's directory.
    let path: String
    /// The place in the profiles that brings the file in.
    let span: Span?
  }

  /// What Nix says about several files. It stops at the first that it cannot parse.
  private enum Verdict {
    case intact
    case broken(index: Int, place: String, message: String)
    case unavailable
  }

  /// Each broken file costs another start of Nix, so imagegen's parser takes over after this many.
  private static let maximumRuns: Int = 4

  private let files: [File]

  init(_ files: [File]) { self.files = files.sorted { $0.path < $1.path } }

  var report: Report {
    var report = Report()
    for (_, files) in Dictionary(grouping: files, by: \.folder.path).sorted(by: { $0.key < $1.key }) {
      for file in Self.checkWithNix(files, addingTo: &report) {
        let bytes = try? HostFolder(file.folder.path).openBelow(file.path).readAll(
          limit: ProfileLimits.fileBytes)
        // A file that has vanished since it was read is built from the bytes that it had.
        guard let flaw = bytes.flatMap(NixScan.syntaxError) else { continue }
        report.add(Self.finding(flaw.message, at: "\(flaw.line)", in: file))
      }
    }
    return report
  }

  /// Has Nix parse the files of one directory, and returns those that it has not judged.
  private static func checkWithNix(_ files: [File], addingTo report: inout Report) -> [File] {
    var remaining = files
    for _ in 0..<maximumRuns where !remaining.isEmpty {
      switch parse(remaining) {
      case .intact: return []
      case .unavailable: return remaining
      case .broken(let index, let place, let message):
        report.add(finding(message, at: place, in: remaining[index]))
        remaining.removeFirst(index + 1)
      }
    }
    return remaining
  }

  private static func parse(_ files: [File]) -> Verdict {
    let directory = files[0].folder.path
    guard
      let result = try? HostProgram.run(
        ["nix-instantiate", "--store", "dummy://", "--parse"] + files.map { "./" + $0.path },
        directory: directory,
        limit: 1 << 30, seconds: 60)
    else { return .unavailable }
    guard result.status != 0 else { return .intact }
    // Nix prints `error: MESSAGE`, and on a later line `at FILE:LINE:COLUMN:`.
    let lines = String(decoding: result.errors, as: UTF8.self).split(separator: "\n")
    guard let message = lines.first(where: { $0.hasPrefix("error: ") })?.dropFirst("error: ".count) else {
      return .unavailable
    }
    let top = HostFile.real(directory)
    for line in lines.map({ $0.drop { $0 == " " } }) where line.hasPrefix("at ") {
      let parts = line.dropFirst("at ".count).split(separator: ":")
      let numbers = parts.suffix(2).compactMap { Int($0) }
      let path = HostFile.real(parts.dropLast(2).joined(separator: ":"))
      guard numbers.count == 2, let index = files.firstIndex(where: { "\(top)/\($0.path)" == path }) else {
        continue
      }
      return .broken(index: index, place: "\(numbers[0]):\(numbers[1])", message: String(message))
    }
    return .unavailable
  }

  /// - Parameter place: The line, or the line and the column with a colon between them.
  private static func finding(_ message: String, at place: String, in file: File) -> Diagnostic {
    Diagnostic(
      ProfileRules.unusableModule, "\(file.path):\(place): \(message)", at: file.span,
      help: "correct line \(place.prefix { $0 != ":" }) of \(file.folder.shown(file.path))")
  }
}
