internal import Encodings
internal import Host

/// A flake as Nix on the operator's machine is asked for it. Remote builders and caches are those of nix.conf.
struct FlakeSource: Sendable {
  /// Where Nix runs.
  let directory: String
  /// By default the whole directory, whose path may not be valid in a URL.
  var reference = "path:."
  /// Whether Nix may resolve inputs that the lock lacks. It never writes the lock.
  var allowsUnlockedInputs = false
  /// Reads what Nix says meanwhile.
  var messages: NixMessages = NixMessages()

  /// The result of a Nix function for an output of the flake.
  func evaluate(_ attribute: [String], applying function: String) async throws(FlakeError) -> JSONValue? {
    try await nix("eval", words(for: attribute) + ["--apply", function])
  }

  /// Builds an output of the flake, with those of the flake's settings that Nix accepts.
  func build(attribute: [String]) async throws(FlakeError) {
    _ = try await nix("build", ["--no-link"] + words(for: attribute))
  }

  private func words(for attribute: [String]) -> [String] {
    let path = attribute.map { Self.percentEncoded($0.contains(".") ? "\"\($0)\"" : $0) }.joined(
      separator: ".")
    let lock = allowsUnlockedInputs ? "--no-write-lock-file" : "--no-update-lock-file"
    return [lock, "\(reference)#\(path)"]
  }

  func build(derivation: String) async throws(FlakeError) {
    // Since Nix 2.15 the bare path means the file itself, and earlier versions do not know the suffix.
    for suffix in ["", "^out"] {
      let results = try await nix("build", ["--no-link", derivation + suffix])
      if results?.elements?.first?["outputs"]?["out"] != nil { return }
    }
    throw FlakeError(message: "nix build names no result of \(derivation)")
  }

  /// The working tree of the repository that Nix runs in. Old versions take an escaped path for a remote repository, and
  /// would use its branch master; new ones deprecate a relative path.
  static func reference(toRepository root: String) -> String {
    guard percentEncoded(root) != root else { return "git+file://" + root }
    let said = String(decoding: (try? HostProgram.run(["nix", "--version"]))?.output ?? [], as: UTF8.self)
    let version = said.split { !$0.isNumber }.compactMap { Int($0) }
    return version.lexicographicallyPrecedes([2, 19]) ? "git+file:." : "git+file://" + percentEncoded(root)
  }

  /// Text as a part of a URL.
  static func percentEncoded(_ text: String) -> String {
    text.utf8.map { byte in
      let character = Character(Unicode.Scalar(byte))
      let isPlain = byte < 128 && (character.isLetter || character.isNumber || "-._/".contains(character))
      return isPlain ? String(character) : "%" + Hexadecimal.text([byte], isUppercase: true)
    }.joined()
  }

  private func nix(_ verb: String, _ words: [String]) async throws(FlakeError) -> JSONValue? {
    guard HostProgram.find("nix") != nil else {
      throw FlakeError(message: "nix is not installed here", remedy: "install Nix")
    }
    let result: HostProgram.Result
    do throws(HostError) {
      result = try await HostProgram.runAside(
        [
          "env", "--chdir", directory, "nix", "--extra-experimental-features", "nix-command flakes", verb,
          "--json", "--no-warn-dirty",
        ] + words,
        seconds: 24 * 3600, listener: messages.parseLine)
    } catch {
      throw FlakeError(message: "nix \(verb) did not finish: \(error.message)")
    }
    guard result.status == 0 else { throw FlakeError(subcommand: verb, standardError: result.errors) }
    return try? JSONReader.parse(result.output)
  }
}
