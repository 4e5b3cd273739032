internal import Encodings
internal import Host

/// Runs Nix on a flake on the operator's machine, with the remote builders and caches of nix.conf.
struct FlakeSource: Sendable {
  private static let timeoutSeconds: Int = 24 * 3600

  /// The directory in which Nix runs.
  let directory: String
  /// The flake reference. The default is the whole directory, whose absolute path may not be valid in a URL.
  var reference: String = "path:."
  /// Whether Nix may resolve inputs that the lock lacks. It never writes the lock.
  var allowsUnlockedInputs: Bool = false
  /// The parser that receives Nix's standard error while it runs.
  var messages: NixMessages = .init()

  /// Applies a Nix function to an output of the flake with `nix eval`, and returns the result.
  func evaluate(_ attribute: [String], applying function: String) async throws(FlakeError) -> JSONValue? {
    try await runNix("eval", arguments: arguments(selecting: attribute) + ["--apply", function])
  }

  /// Builds an output of the flake, with those of the flake's settings that Nix accepts.
  func build(attribute: [String]) async throws(FlakeError) {
    _ = try await runNix("build", arguments: ["--no-link"] + arguments(selecting: attribute))
  }

  /// Returns a Nix expression for the directory's path, which a pure evaluation of another flake may read.
  func pinDirectory() async throws(FlakeError) -> String {
    let output = try await runNix("hash", "path", options: ["."])
    let hash = String(decoding: output, as: UTF8.self).filter { !$0.isWhitespace }
    // A string of JSON is one of Nix, except that Nix also expands `${`.
    let path = String(decoding: JSONValue.string(directory).compact, as: UTF8.self).replacing(
      "$", with: "\\$")
    return #"(builtins.fetchTree { type = "path"; path = \#(path); narHash = "\#(hash)"; }).outPath"#
  }

  /// Returns the arguments of `nix` that select an output of the flake and leave its lock file unchanged.
  private func arguments(selecting attribute: [String]) -> [String] {
    let quotedNames = attribute.map { $0.contains(".") ? "\"\($0)\"" : $0 }
    let path = quotedNames.map(Self.percentEncoded).joined(separator: ".")
    let lockOption = allowsUnlockedInputs ? "--no-write-lock-file" : "--no-update-lock-file"
    return [lockOption, "\(reference)#\(path)"]
  }

  /// Builds the output of the derivation at the given store path.
  func build(derivation: String) async throws(FlakeError) {
    // Since Nix 2.15 the bare path means the file itself, and earlier versions do not know the suffix.
    for suffix in ["", "^out"] {
      let results = try await runNix("build", arguments: ["--no-link", derivation + suffix])
      if results?.elements?.first?["outputs"]?["out"] != nil { return }
    }
    throw FlakeError(message: "nix build names no result of \(derivation)")
  }

  /// Returns the flake reference for the working tree of the git repository in which Nix runs.
  ///
  /// Old versions of Nix mistake a percent-encoded path for a remote repository, and would use its branch
  /// master. New versions deprecate a relative path.
  static func reference(toRepository root: String) -> String {
    guard percentEncoded(root) != root else { return "git+file://" + root }
    let versionText = String(
      decoding: (try? HostProgram.run(["nix", "--version"]))?.output ?? [], as: UTF8.self)
    let version = versionText.split { !$0.isNumber }.compactMap { Int($0) }
    return version.lexicographicallyPrecedes([2, 19]) ? "git+file:." : "git+file://" + percentEncoded(root)
  }

  /// Returns the text percent-encoded for use in a URL. Slashes are kept.
  static func percentEncoded(_ text: String) -> String {
    text.utf8.map { byte in
      let character = Character(Unicode.Scalar(byte))
      let isPlain =
        character.isASCII && (character.isLetter || character.isNumber || "-._/".contains(character))
      return isPlain ? String(character) : "%" + Hexadecimal.text([byte], isUppercase: true)
    }.joined()
  }

  /// Runs a `nix` subcommand and returns its output, or `nil` if that is not JSON. Throws if Nix fails.
  private func runNix(_ subcommand: String, arguments: [String]) async throws(FlakeError) -> JSONValue? {
    let output = try await runNix(subcommand, options: ["--json", "--no-warn-dirty"] + arguments)
    return try? JSONReader.parse(output)
  }

  /// Runs a `nix` subcommand and returns its output. Throws if Nix fails.
  private func runNix(_ words: String..., options: [String]) async throws(FlakeError) -> [UInt8] {
    let subcommand = words.joined(separator: " ")
    guard HostProgram.find("nix") != nil else {
      throw FlakeError(message: "nix is not installed here", remedy: "install Nix")
    }
    let result: HostProgram.Result
    do throws(HostError) {
      result = try await HostProgram.runAside(
        ["env", "--chdir", directory, "nix", "--extra-experimental-features", "nix-command flakes"] + words
          + options,
        seconds: Self.timeoutSeconds, listener: messages.parseLine)
    } catch {
      throw FlakeError(message: "nix \(subcommand) did not finish: \(error.message)")
    }
    guard result.status == 0 else { throw FlakeError(subcommand: subcommand, standardError: result.errors) }
    return result.output
  }
}
