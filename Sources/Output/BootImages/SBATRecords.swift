/// What a signed boot program says about revocations, in the format of shim's "Secure Boot Advanced Targeting".
///
/// Each component, such as `grub`, has a generation that rises with security fixes. A shim stores the lowest
/// generations that it accepts in the firmware, where they stay in force for every other shim.
package struct SBATRecords: Sendable {
  /// The program's own generations, by component.
  private let generations: [String: Int]
  /// The lowest generations that a shim accepts, by component. Other programs have none.
  private let minimums: [String: Int]

  /// Reads a program in the PE format. A file without these records revokes nothing, and is not revoked.
  package init(of program: [UInt8]) {
    let executable = PortableExecutable(program)
    generations = Self.parse(executable.section(named: ".sbat"))
    // After its version, the section has the offset of the level that shim applies without being asked.
    let levels = executable.section(named: ".sbatlevel").dropFirst(4)
    minimums = Self.parse(levels.dropFirst(levels.littleEndianNumber(at: 0, size: 4)))
  }

  /// Returns whether this shim refuses a program.
  package func revokes(_ program: SBATRecords) -> Bool {
    program.generations.contains { $0.value < minimums[$0.key] ?? 0 }
  }

  /// Returns whether this shim refuses versions of a program that another shim accepts.
  package func isStricter(than other: SBATRecords, about program: SBATRecords) -> Bool {
    program.generations.keys.contains { minimums[$0] ?? 1 > other.minimums[$0] ?? 1 }
  }

  /// Parses lines of `COMPONENT,GENERATION,…`, up to a NUL byte.
  private static func parse(_ bytes: ArraySlice<UInt8>) -> [String: Int] {
    var generations: [String: Int] = [:]
    for line in String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self).split(whereSeparator: \.isNewline) {
      let fields = line.split(separator: ",")
      if fields.count > 1 { generations[String(fields[0])] = Int(fields[1]) }
    }
    return generations
  }
}
