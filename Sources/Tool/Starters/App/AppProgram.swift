public import Diagnostics
internal import Encodings
internal import Host

/// The user's program, and the directory whose files belong to it.
public struct AppProgram: Sendable {
  /// The project's directory. For a file, the working directory if the file is below it, else the file's own. Absolute,
  /// without links.
  let directory: String
  @Indirect private(set) var recipe: AppRecipe
  /// The repository's.
  private let root: String
  /// Whether the last commit has the app.
  let isCommitted: Bool

  /// Refuses what a node could not start, and what is not in a git repository.
  ///
  /// - Parameters:
  ///   - path: A file, or a project's directory.
  ///   - command: Starts the app in that directory.
  ///   - build: Makes the path, in the working directory.
  public init(_ path: String, command: String?, build: String?) throws(CommandFailure) {
    let kind: Kind = try Kind(path, command: command, build: build)
    let (here, parent): (String, String) = (
      HostFile.real("."), HostFile.real(path.contains("/") ? WorkingFolder.parent(of: path) : ".")
    )
    let file: String =
      kind.isDirectory
      ? HostFile.real(path) : WorkingFolder(parent).absolute(String(path.split(separator: "/").last ?? ""))
    let root: String = try Self.repository(
      around: build != nil ? here : kind.isDirectory ? file : parent, of: path)
    let isBelow: Bool =
      WorkingFolder.relative(file, to: here) != nil && WorkingFolder.relative(here, to: root) != nil
    self.root = root
    directory =
      switch kind {
      case .output: here
      case .project: file
      case .dockerfile: parent
      case .program: isBelow ? here : parent
      }
    let git: Git = Git(directory: directory)
    let name: String = WorkingFolder.relative(file, to: directory) ?? file
    guard name.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "_.+-/".contains($0)) }) else {
      throw .refusal(
        "\(name.debugDescription) cannot be the program of a unit", "rename it: use letters, digits and _.+-")
    }
    isCommitted = git.line("cat-file", "-e", "HEAD:./" + (build == nil ? name : "")) != nil
    guard build != nil || git.line("check-ignore", "--", name.isEmpty ? "." : name) == nil else {
      throw .refusal(
        "git ignores \(path), and a release has only the files that git tracks",
        "add the command that makes it, such as --build make; or name the directory of a Cargo or Go project, with --app ."
      )
    }
    switch kind {
    case .output(let build, let isDirectory):
      guard isBelow, !name.isEmpty else {
        throw .usage(
          "\(path) is not below the directory in which --build runs",
          help: "name what the command leaves, such as --app dist/server")
      }
      recipe = try Self.recipe(
        of: AppRecipe.Step(script: [build], output: name), isDirectory: isDirectory, git)
    case .project:
      recipe = try RecipeChoice.recipe(
        of: try AppProject(directory: directory, shown: path, root: root), command: command)
    case .dockerfile:
      let project = try AppProject(directory: directory, shown: path, root: root)
      var container = try AppContainer.recipe(name, in: project)
      try ProjectRemainder(project: project).excludeSecrets(from: &container)
      recipe = container
    case .program(let interpreter):
      recipe = try RecipeChoice.recipe(
        of: try AppProject(directory: directory, shown: WorkingFolder().shown(directory), root: root),
        script: name, interpreter: interpreter)
    }
  }

  /// What `--app` names.
  private enum Kind {
    case program(Interpreter?)
    case dockerfile
    case project
    /// What this command leaves.
    case output(of: String, isDirectory: Bool)

    init(_ path: String, command: String?, build: String?) throws(CommandFailure) {
      for (option, text) in [("command", command), ("build", build)] {
        guard let text,
          text.first?.isWhitespace != false
            || text.unicodeScalars.contains(where: { $0.properties.generalCategory == .control })
        else { continue }
        throw .usage(
          "--\(option) needs one line for sh", help: "put a longer command into a script, and name that")
      }
      let isDirectory: Bool = (try? HostFile.list(path)) != nil
      guard command == nil || isDirectory && build == nil else {
        throw .usage(
          "--command needs the directory of a project, and no --build",
          help: "write --app . --command 'COMMAND'")
      }
      if let build {
        self = .output(of: build, isDirectory: isDirectory)
      } else if isDirectory {
        self = .project
      } else {
        self = try AppContainer.isRecipe(path) ? .dockerfile : .program(try AppProgram.interpreter(of: path))
      }
    }

    var isDirectory: Bool {
      switch self {
      case .program, .dockerfile: false
      case .project: true
      case .output(_, let isDirectory): isDirectory
      }
    }
  }

  private static func repository(around directory: String, of path: String) throws(CommandFailure) -> String {
    guard let root = WorkingFolder.nearest(from: directory, containing: [".git"]) else {
      throw .refusal(
        "\(path) is not in a git repository", "run `git init`: a release has the files that git tracks")
    }
    guard HostProgram.find("git") != nil else {
      throw CommandFailure(status: .environment, message: "git is not installed", help: "install git")
    }
    return root
  }

  /// What `init` has chosen for the operator.
  public var assumptions: [String] { recipe.notes.assumed }
  /// What the repository declares, and the profile does not use.
  public var passedOver: [String] { recipe.notes.passedOver }
  /// Directories that git should ignore.
  public var scratch: [String] { recipe.scratch.map { directory + "/" + $0 } }

  private static func recipe(of step: AppRecipe.Step, isDirectory: Bool, _ git: Git) throws(CommandFailure)
    -> AppRecipe
  {
    guard (try? HostFile.status(step.output + (isDirectory ? "/index.html" : ""))) != nil else {
      throw .refusal(
        isDirectory ? "\(step.output) is a directory without index.html" : "\(step.output) does not exist",
        "run the command of --build once, and name the program or the directory of pages that it leaves")
    }
    let tracked: [String]
    do throws(Git.Failure) {
      tracked = try git.records(["ls-files", "-z", "--", ":(literal)" + step.output])
    } catch {
      throw .refusal(
        "git cannot say whether it tracks \(step.output): \(error.message)", "make `git ls-files` work")
    }
    guard tracked.isEmpty else {
      throw .refusal(
        "git tracks \(step.output), which --build makes",
        "run `git rm -r --cached \(step.output)`, and name it in .gitignore")
    }
    guard !isDirectory else { return .pages(of: step.output, step: step) }
    let assumed: [String] =
      ["nodes get only \(step.output); name the libraries that it needs in the service's `packages`"]
      + (git.line("check-ignore", "--", step.output) == nil ? ["you add \(step.output) to .gitignore"] : [])
    return AppRecipe(
      start: .built(step), interpreter: try interpreter(of: step.output), notes: AppNotes(assumed: assumed))
  }

  /// What its fleet is called by default.
  public var name: String {
    // Pages are in a directory such as `public`.
    let named: String = if case .pages = recipe.start { root } else { directory }
    return ProfileText.name(like: String(named.split(separator: "/").last ?? ""), stem: "app")
  }

  private static func interpreter(of path: String) throws(CommandFailure) -> Interpreter? {
    let example = "name the file that starts the app, such as ./server.py, or the directory of its project"
    let (start, mode): ([UInt8], UInt16)
    do throws(HostError) {
      let file = try HostReader(path)
      // The kernel reads no more of a `#!` line.
      (start, mode) = (try file.read(256), file.status.mode)
    } catch {
      throw .refusal(
        error.message,
        example + "; for a compiled program, compile it once and add its command, such as --build make")
    }
    guard mode & 0o100 != 0 else {
      throw .refusal(
        "\(path) is not executable",
        "run `chmod +x \(shellWord(path))`; if a server such as gunicorn loads it, name its directory instead"
      )
    }
    guard !start.starts(with: [0x7F] + Array("ELF".utf8)) else { return nil }
    let line = start.prefix { $0 != 10 }
    guard line.starts(with: "#!".utf8),
      let interpreter = Interpreter(line: String(decoding: line.dropFirst(2), as: UTF8.self))
    else {
      throw .refusal(
        "\(path) is neither a Linux program nor a script with a #! line",
        "begin it with a line such as `#!/usr/bin/env python3`")
    }
    guard line.allSatisfy({ $0 == 9 || (32...126).contains($0) }) else {
      throw .refusal(
        "the #! line of \(path) has a carriage return or another special character",
        "save it with Unix line ends")
    }
    return interpreter
  }
}
