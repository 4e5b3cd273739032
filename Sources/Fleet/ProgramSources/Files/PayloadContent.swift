internal import Encodings
public import FleetModel

/// What the first bytes of a payload say of whether a kernel can run it (execve(2)).
public enum PayloadContent {
  /// How many bytes say what kind of file it is.
  static let length = 1024
  /// How many are read: a shell script's last command counts too.
  public static let scriptLength: Int = 1 << 16
  /// The most bytes that a payload may have, be it a file or a directory.
  public static let sizeLimit: Int = 1 << 30

  /// Why a file cannot be what the profile takes it for, and what to do.
  public struct Flaw {
    public let message: String
    public let help: String
  }

  /// - Parameter isExecuted: whether systemd starts the file itself. An interpreter may read anything.
  public static func flaw(in start: [UInt8], isExecuted: Bool) -> Flaw? {
    if start.isEmpty {
      return Flaw(message: "is empty", help: "copy the program again, and set sha256 to its digest")
    }
    if isPointer(start) {
      return Flaw(message: "is a Git LFS pointer, not the file itself", help: "run `git lfs pull`")
    }
    guard isExecuted else { return nil }
    if let kind = archives.first(where: { start.starts(with: $0.magic) })?.kind {
      return Flaw(message: "is \(kind)", help: "unpack it, and name the program in it")
    }
    if let system = foreign.first(where: { start.starts(with: $0.magic) })?.system {
      return Flaw(message: "is a program for \(system)", help: "build or download it for Linux")
    }
    if start.starts(with: elf) { return flaw(inProgram: start) }
    return flaw(inText: Array(start.prefix(length)))
  }

  /// Whether Git LFS has left this in place of a file.
  static func isPointer(_ start: [UInt8]) -> Bool {
    start.starts(with: "version https://git-lfs.github.com/".utf8)
  }

  /// Adds what the first bytes say.
  public static func describe(_ payload: inout Program.Payload, startingWith start: [UInt8]) {
    payload.architecture = architecture(of: start)
    payload.interpreter = interpreter(of: start)
    if case .script(_, let name, _)? = payload.interpreter, ShellScript.shells.contains(name) {
      payload.shellScript = ShellScript(start)
    }
  }

  /// What a program was compiled for; `nil` for all other files.
  static func architecture(of start: [UInt8]) -> Architecture? {
    switch machine(of: start) {
    case 62: .x86_64
    case 183: .aarch64
    default: nil
    }
  }

  static func interpreter(of bytes: [UInt8]) -> Program.Interpreter? {
    let start: ArraySlice<UInt8> = bytes.prefix(length)
    if start.starts(with: elf) { return start.firstRange(of: "/ld-".utf8) == nil ? nil : .loader }
    guard start.starts(with: "#!".utf8) else { return nil }
    let line: String = String(decoding: start.dropFirst(2).prefix { $0 != 0x0a }, as: UTF8.self)
    let words: [Substring] = line.split(whereSeparator: \.isWhitespace).filter { $0 != "-S" }
    let place: Int? = words.firstIndex { !$0.hasSuffix("/env") && !$0.hasPrefix("-") && !$0.contains("=") }
    guard let place, let name = words[place].split(separator: "/").last else { return nil }
    return .script(path: String(words[0]), name: String(name), hasSettings: place > 1)
  }

  private static let elf: [UInt8] = [0x7f, 0x45, 0x4c, 0x46]

  private static let archives: [(magic: [UInt8], kind: String)] = [
    ([0x1f, 0x8b], "a gzip archive"), ([0x50, 0x4b, 3, 4], "a ZIP archive"),
    ([0xfd, 0x37, 0x7a, 0x58, 0x5a], "an xz archive"), ([0x28, 0xb5, 0x2f, 0xfd], "a zstd archive"),
    (Array("BZh".utf8), "a bzip2 archive"), (Array("!<arch>".utf8), "a Debian package or a library"),
  ]

  private static let foreign: [(magic: [UInt8], system: String)] = [
    (Array("MZ".utf8), "Windows"), ([0xcf, 0xfa, 0xed, 0xfe], "macOS"),
    ([0xca, 0xfe, 0xba, 0xbe], "macOS or Java"),
  ]

  /// `e_machine` (elf(5)), by the file's own byte order.
  private static func machine(of start: [UInt8]) -> Int? {
    guard start.starts(with: elf), start.count >= 20 else { return nil }
    return start[5] == 2 ? Int(start[18]) << 8 | Int(start[19]) : Int(start[19]) << 8 | Int(start[18])
  }

  private static func flaw(inProgram start: [UInt8]) -> Flaw? {
    guard start.count >= 64, let machine = machine(of: start) else {
      return Flaw(message: "ends within its first header", help: "copy the program again")
    }
    // 3 and 40 are 32-bit programs, which the kernels of both architectures may run.
    let names = [8: "MIPS", 20: "PowerPC", 21: "PowerPC", 22: "s390x", 243: "RISC-V", 258: "LoongArch"]
    if [3, 40, 62, 183].contains(machine) {
      let isObject = start[5] == 1 && start[16] == 1
      return isObject ? Flaw(message: "is an object file, not a program", help: "link it first") : nil
    }
    return Flaw(
      message: "is a program for \(names[machine] ?? "another processor")",
      help: "build it for x86_64 or aarch64")
  }

  private static func flaw(inText start: [UInt8]) -> Flaw? {
    let visible = start.removingByteOrderMark().drop { [0x09, 0x0a, 0x0d, 0x20].contains($0) }
    let tag = String(decoding: visible.prefix(15), as: UTF8.self).lowercased()
    if tag.hasPrefix("<!doctype html") || tag.hasPrefix("<html") {
      return Flaw(
        message: "is an HTML page",
        help: "download the program itself: the server answered with a page about it")
    }
    guard visible.starts(with: "#!".utf8) else {
      // Other kinds of binary may have a handler on the node (binfmt_misc).
      let isText = start.allSatisfy { $0 >= 0x20 || (0x09...0x0d).contains($0) || $0 == 0x1b }
      return isText
        ? Flaw(
          message: "is neither a program nor a script that starts with `#!`",
          help: "add a first line such as #!/bin/sh, or start it with its interpreter")
        : nil
    }
    if start.hasByteOrderMark {
      return Flaw(
        message: "starts with a byte order mark, so Linux does not find its `#!`",
        help: "save it as UTF-8 without one")
    }
    guard start.starts(with: "#!".utf8) else {
      return Flaw(message: "has something before its `#!`", help: "start the first line with `#!`")
    }
    let line = start.prefix { $0 != UInt8(ascii: "\n") }
    if line.last == UInt8(ascii: "\r") {
      return Flaw(
        message: "has Windows line endings, so Linux looks for an interpreter whose name ends in one",
        help: "save it with LF line endings")
    }
    let interpreter = line.dropFirst(2).drop { $0 == 0x20 || $0 == 0x09 }
    guard interpreter.first == UInt8(ascii: "/") else {
      return Flaw(
        message: "names no interpreter by an absolute path after `#!`",
        help: "write #!/bin/sh or #!/usr/bin/env NAME")
    }
    return nil
  }
}
