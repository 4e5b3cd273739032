internal import Diagnostics
internal import Encodings
internal import Host

/// The directory of an app: its files, and what its own tools say of them.
struct AppProject {
  /// Absolute, without links.
  let directory: String
  /// As the operator has named it.
  let shown: String
  /// What is in it.
  let names: [String]
  /// The files below it that git tracks, or would track after `git add`.
  let files: [String]
  /// The ways to the directories above it in its repository, the nearest first: `../`.
  let parents: [String]

  /// - Parameter root: The repository's.
  init(directory: String, shown: String, root: String) throws(CommandFailure) {
    (self.directory, self.shown) = (directory, shown)
    let depth: Int = (WorkingFolder.relative(directory, to: root) ?? "").split(separator: "/").count
    parents = (0..<depth).map { String(repeating: "../", count: $0 + 1) }
    do throws(HostError) { names = try HostFile.list(directory).map(\.name).sorted() } catch {
      throw .environment(error)
    }
    do throws(Git.Failure) {
      files = try Git(directory: directory).records([
        "ls-files", "-z", "--cached", "--others", "--exclude-standard",
      ]).sorted()
    } catch {
      throw .refusal("git cannot list the files of \(shown): \(error.message)", "make `git ls-files` work")
    }
  }

  func has(_ name: String) -> Bool { names.contains(name) }

  /// Whether git has this file, or anything in this directory.
  func ships(_ path: String) -> Bool { files.contains { $0 == path || $0.hasPrefix(path + "/") } }

  /// A directory that the operator may not read, such as a database's, is not part of the app.
  func canSee(_ path: String) -> Bool { (try? HostFile.status(directory + "/" + path)) != nil }

  /// The beginning of a file; nothing if there is none.
  func bytes(_ path: String, limit: Int) throws(CommandFailure) -> [UInt8] {
    let real: String = HostFile.real(directory + "/" + path)
    do throws(HostError) {
      guard let status = try HostFile.status(real), status.kind == .file else { return [] }
      let file = try HostReader(real)
      return try file.read(min(limit, Int(status.size)))
    } catch {
      throw .environment(error)
    }
  }

  /// A file with Unix line ends, however an editor or PowerShell has saved it.
  func text(_ path: String) throws(CommandFailure) -> String {
    let bytes: [UInt8] = try bytes(path, limit: 16 << 20)
    var text: String = String(decoding: bytes.removingByteOrderMark(), as: UTF8.self)
    if bytes.starts(with: [0xFF, 0xFE]) || bytes.starts(with: [0xFE, 0xFF]) {
      let units: [UInt16] = stride(from: 2, to: bytes.count - 1, by: 2).map { (index: Int) -> UInt16 in
        let unit: UInt16 = UInt16(bytes[index]) << 8 | UInt16(bytes[index + 1])
        return bytes[0] == 0xFE ? unit : unit.byteSwapped
      }
      text = String(decoding: units, as: UTF16.self)
    }
    return text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).joined(separator: "\n")
  }

  /// Those that are neither empty nor comments, without the space around them.
  func lines(_ path: String) throws(CommandFailure) -> [String] {
    try text(path).split(separator: "\n").map(\.stripped).filter { !$0.isEmpty && !$0.hasPrefix("#") }
  }

  func json(_ path: String) throws(CommandFailure) -> JSONValue {
    try Self.json(try text(path), of: shown + "/" + path)
  }

  static func json(_ text: String, of subject: String) throws(CommandFailure) -> JSONValue {
    do throws(JSONError) {
      return try JSONReader.parse(
        Array(text.utf8), limits: JSONLimits(bytes: 16 << 20, depth: 64, takesAnyNumber: true))
    } catch {
      throw .refusal("\(subject) is not JSON: \(error)", "correct it")
    }
  }

  func ask(_ words: [String], help: String? = nil) throws(CommandFailure) -> String {
    guard HostProgram.find(words[0]) != nil else {
      throw CommandFailure(
        status: .environment, message: "\(words[0]) is not installed",
        help: "install it: the app is built on this machine")
    }
    let result: HostProgram.Result
    do throws(HostError) { result = try HostProgram.run(words, directory: directory) } catch {
      throw .environment(error)
    }
    guard result.status == 0 else {
      let last: String = String(decoding: result.errors.split(separator: 10).last ?? [], as: UTF8.self)
      throw .refusal(
        "\(words[0]) cannot read the project in \(shown): \(last)",
        help ?? "make this work there: " + words.map(shellWord).joined(separator: " "))
    }
    return String(decoding: result.output, as: UTF8.self)
  }
}

extension StringProtocol {
  /// Without the space around it.
  var stripped: String {
    String(String(self).drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace).reversed())
  }
}

extension CommandFailure {
  /// Of an app that cannot become a service as it is.
  static func refusal(_ message: String, _ help: String) -> CommandFailure {
    CommandFailure(status: .findings, message: message, help: help)
  }
}
