internal import Diagnostics
internal import Host

/// age(1), for the keys of operators: it knows ssh keys, passphrases and hardware keys, and asks on the terminal.
enum AgeProgram {
  /// Why age refused, in its words.
  struct Refusal: Error {
    let reason: String
  }

  /// One recipient for each call: among several, age skips one that it cannot use, and succeeds.
  static func seal(_ content: [UInt8], for recipient: OperatorKey) throws(SecretError) -> Result<
    [UInt8], Refusal
  > {
    try run(["--encrypt", "--recipient", recipient.description], input: content)
  }

  /// Opens what a passphrase protects.
  static func open(_ sealed: [UInt8]) throws(SecretError) -> Result<[UInt8], Refusal> {
    try run(["--decrypt"], input: sealed)
  }

  static func open(_ sealed: [UInt8], with identity: Identity) throws(SecretError) -> Result<[UInt8], Refusal>
  {
    if let path = identity.path { return try run(["--decrypt", "--identity", path], input: sealed) }
    // The key takes standard input, so that only what is sealed touches the disk.
    let folder = try SecretError.onHost { () throws(HostError) in
      try HostFile.makeTemporaryDirectory(prefix: "imagegen-age")
    }
    defer { try? HostFile.removeTree(folder) }
    try SecretError.onHost { () throws(HostError) in try HostFolder(folder).put("sealed", sealed, mode: 0o600)
    }
    return try run(["--decrypt", "--identity", "-", folder + "/sealed"], input: identity.text)
  }

  private static func run(_ options: [String], input: [UInt8]) throws(SecretError) -> Result<[UInt8], Refusal>
  {
    guard HostProgram.find("age") != nil else {
      throw .locked(
        CommandFailure(
          status: .environment, message: "age is not installed here, and the keys of operators need it",
          help: "install the package age; CI can set $\(Keyring.keyVariable) instead"))
    }
    let result = try SecretError.onHost { () throws(HostError) in
      try HostProgram.run(["age"] + options, input: input)
    }
    guard result.status != 0 else { return .success(result.output) }
    let words = KeyText.lines(result.errors).first { $0.starts(with: ["age:", "error:"]) }?.dropFirst(2)
    return .failure(
      Refusal(reason: words?.joined(separator: " ") ?? "age ended with status \(result.status)"))
  }
}
