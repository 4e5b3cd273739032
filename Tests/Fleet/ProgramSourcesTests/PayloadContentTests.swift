import FleetModel
import Testing

@testable import ProgramSources

/// Files that a kernel refuses to run, by how they start.
@Suite struct PayloadContentTests {
  private static func program(machine: UInt8, type: UInt8 = 2) -> [UInt8] {
    var bytes: [UInt8] = [0x7f, 0x45, 0x4c, 0x46, 2, 1, 1] + Array(repeating: 0, count: 57)
    (bytes[16], bytes[18]) = (type, machine)
    return bytes
  }

  static let unusable: [(start: [UInt8], message: String)] = [
    ([], "is empty"),
    (
      Array("version https://git-lfs.github.com/spec/v1\noid".utf8),
      "is a Git LFS pointer, not the file itself"
    ),
    (Array("\n<!DOCTYPE HTML><title>404".utf8), "is an HTML page"),
    (Array("<html lang=en>".utf8), "is an HTML page"),
    (Array("\u{feff}#!/bin/sh\n".utf8), "starts with a byte order mark, so Linux does not find its `#!`"),
    (Array("\n#!/bin/sh\n".utf8), "has something before its `#!`"),
    (
      Array("#!/bin/sh\r\nexit 0\r\n".utf8),
      "has Windows line endings, so Linux looks for an interpreter whose name ends in one"
    ),
    (Array("#!sh\n".utf8), "names no interpreter by an absolute path after `#!`"),
    (Array("print(1)\n".utf8), "is neither a program nor a script that starts with `#!`"),
    ([0x1f, 0x8b, 8, 0], "is a gzip archive"), (Array("MZ\u{90}".utf8), "is a program for Windows"),
    (program(machine: 243), "is a program for RISC-V"),
    (program(machine: 62, type: 1), "is an object file, not a program"),
    (Array(program(machine: 62).prefix(30)), "ends within its first header"),
  ]

  @Test(arguments: unusable) func `what no node can run is refused`(start: [UInt8], message: String) {
    #expect(PayloadContent.flaw(in: start, isExecuted: true)?.message == message)
  }

  @Test func `what a kernel runs is taken`() {
    for start in [
      Self.program(machine: 62), Self.program(machine: 183, type: 3), Self.program(machine: 3),
      Array("#!/bin/sh\nexit 0\n".utf8), Array("#! /usr/bin/env python3".utf8),
      [0, 0x61, 0x73, 0x6d, 1, 0, 0, 0],
    ] {
      #expect(PayloadContent.flaw(in: start, isExecuted: true)?.message == nil)
    }
  }

  @Test func `a program's data may be anything but missing`() {
    #expect(PayloadContent.flaw(in: Array("<html>".utf8), isExecuted: false) == nil)
    #expect(PayloadContent.flaw(in: Array("PK\u{3}\u{4}".utf8), isExecuted: false) == nil)
    #expect(PayloadContent.flaw(in: [], isExecuted: false) != nil)
  }

  @Test func `programs tell their architecture`() {
    #expect(PayloadContent.architecture(of: Self.program(machine: 62)) == .x86_64)
    #expect(PayloadContent.architecture(of: Self.program(machine: 183)) == .aarch64)
    #expect(PayloadContent.architecture(of: Array("#!/bin/sh".utf8)) == nil)
  }
}
