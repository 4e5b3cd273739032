public import Diagnostics
internal import Encodings
internal import Host

/// The user's program, and the directory whose files belong to it.
public struct AppProgram: Sendable {
  /// The working directory if the program is below it, else the program's own. Absolute, without links.
  let directory: String
  /// Relative to `directory`.
  let executable: String
  /// `nil` for a compiled program.
  let interpreter: Interpreter?
  /// Whether the last commit has the program.
  let isCommitted: Bool

  /// Refuses what a node could not start, and what is not in a git repository.
  public init(_ path: String) throws(CommandFailure) {
    interpreter = try Self.interpreter(of: path)
    let parent = HostFile.real(path.contains("/") ? WorkingFolder.parent(of: path) : ".")
    let file = WorkingFolder(parent).absolute(String(path.split(separator: "/").last ?? ""))
    guard let root = WorkingFolder.nearest(from: parent, containing: [".git"]) else {
      throw Self.refusal(
        "\(path) is not in a git repository", "run `git init`: a release has the files that git tracks")
    }
    let here = HostFile.real(".")
    let isBelow =
      WorkingFolder.relative(file, to: here) != nil && WorkingFolder.relative(here, to: root) != nil
    directory = isBelow ? here : parent
    executable = WorkingFolder.relative(file, to: directory) ?? file
    guard executable.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "_.+-/".contains($0)) }) else {
      throw Self.refusal(
        "\(executable.debugDescription) cannot be the program of a unit",
        "rename it: use letters, digits and _.+-")
    }
    guard HostProgram.find("git") != nil else {
      throw CommandFailure(status: .environment, message: "git is not installed", help: "install git")
    }
    let git = Git(directory: directory)
    guard git.line("check-ignore", "--", executable) == nil else {
      throw Self.refusal(
        "git ignores \(path), and a release has only the files that git tracks",
        "run `git add -f \(shellWord(path))`; or see `imagegen explain program.NAME.payload`")
    }
    isCommitted = git.line("cat-file", "-e", "HEAD:./" + executable) != nil
  }

  /// What its fleet is called by default.
  public var name: String {
    ProfileText.name(like: String(directory.split(separator: "/").last ?? ""), stem: "app")
  }

  private static func interpreter(of path: String) throws(CommandFailure) -> Interpreter? {
    let example = "name the file that starts the app, such as ./server.py"
    guard (try? HostFile.list(path)) == nil else { throw refusal("\(path) is a directory", example) }
    let (start, mode): ([UInt8], UInt16)
    do throws(HostError) {
      let file = try HostReader(path)
      // The kernel reads no more of a `#!` line.
      (start, mode) = (try file.read(256), file.status.mode)
    } catch {
      throw refusal(error.message, example)
    }
    guard mode & 0o100 != 0 else {
      throw refusal("\(path) is not executable", "run `chmod +x \(shellWord(path))`")
    }
    guard !start.starts(with: [0x7F] + Array("ELF".utf8)) else { return nil }
    let line = start.prefix { $0 != 10 }
    guard line.starts(with: "#!".utf8),
      let interpreter = Interpreter(line: String(decoding: line.dropFirst(2), as: UTF8.self))
    else {
      throw refusal(
        "\(path) is neither a Linux program nor a script with a #! line",
        "begin it with a line such as `#!/usr/bin/env python3`")
    }
    guard line.allSatisfy({ $0 == 9 || (32...126).contains($0) }) else {
      throw refusal(
        "the #! line of \(path) has a carriage return or another special character",
        "save it with Unix line ends")
    }
    return interpreter
  }

  private static func refusal(_ message: String, _ help: String) -> CommandFailure {
    CommandFailure(status: .findings, message: message, help: help)
  }
}
