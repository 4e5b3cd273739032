/// What an ELF file asks of the machine that loads it (elf(5)); read within the file's bounds, 64 bits, little-endian.
struct ELFFile {
  /// `e_machine`: 62 is x86-64, 183 is AArch64.
  var machine = 0
  /// The loader, where there is one.
  var interpreter: String?
  /// Libraries, by name.
  var neededLibraries: [String] = []
  /// `DT_RPATH`: directories, separated by colons, that also apply to the libraries that this file loads.
  var rpath: String?
  /// `DT_RUNPATH`: directories that apply only to this file's own libraries. It disables `rpath`.
  var runpath: String?
  /// `DT_SONAME`: the name by which other files refer to this library.
  var soname: String?
  private var isSharedObject: Bool = false
  /// The value of `DT_FLAGS_1`.
  private var flags: Int = 0
  /// Versions of symbols that it needs, by the library that is to have them.
  var neededVersions: [(library: String, name: String)] = []
  /// The level of x86-64 that it was compiled for, 1 to 4; 0 where it does not say.
  var processorLevel = 0
  /// Versions of symbols that it has itself.
  var definedVersions: [String] = []

  /// Whether the file is meant to be loaded by a program, and is not a position-independent program (`DF_1_PIE`).
  var isLibrary: Bool { isSharedObject && interpreter == nil && flags & 0x800_0000 == 0 }
  /// Whether the loader may take its libraries from the system's directories (no `DF_1_NODEFLIB`).
  var usesSystemDirectories: Bool { flags & 0x800 == 0 }

  /// Why bytes are not the ELF file they say they are.
  struct Damage: Error {}

  /// Whether a file begins as one.
  static func isELF(_ head: [UInt8]) -> Bool { head.starts(with: [0x7F, 0x45, 0x4C, 0x46]) }

  /// Reads by `read(offset, count)`, which gives `nil` for what is not there.
  init(_ read: (Int, Int) -> [UInt8]?) throws(Damage) {
    guard let header = read(0, 64), Self.isELF(header), header[4] == 2, header[5] == 1 else { throw Damage() }
    isSharedObject = Self.number(header, 16, 2) == 3
    machine = Self.number(header, 18, 2)
    let (table, size, count) = (
      Self.number(header, 32, 8), Self.number(header, 54, 2), Self.number(header, 56, 2)
    )
    guard size >= 56, count <= 128, table < 1 << 40, let rows = read(table, size * count) else {
      throw Damage()
    }
    var segments: [(address: Int, offset: Int, size: Int)] = []
    var dynamic: (offset: Int, size: Int)?
    for index in 0..<count {
      let row = Array(rows[(index * size)..<(index * size + 56)])
      let (offset, address, length) = (
        Self.number(row, 8, 8), Self.number(row, 16, 8), Self.number(row, 32, 8)
      )
      switch Self.number(row, 0, 4) {
      case 1: segments.append((address, offset, length))
      case 2: dynamic = (offset, length)
      case 3:
        guard length <= 4096, let text = read(offset, length) else { throw Damage() }
        interpreter = String(decoding: text.prefix { $0 != 0 }, as: UTF8.self)
      case 0x6474_e553 where length <= 4096:
        guard let note = read(offset, length) else { throw Damage() }
        processorLevel = Self.level(note)
      default: break
      }
    }
    if let dynamic { try readDynamic(dynamic, segments, read) }
  }

  /// What a note of properties says about the processor (GNU_PROPERTY_X86_ISA_1_NEEDED: a bit for each level).
  private static func level(_ note: [UInt8]) -> Int {
    var offset = 16
    while offset + 12 <= note.count {
      if number(note, offset, 4) == 0xc000_8002 {
        return Int.bitWidth - number(note, offset + 8, 4).leadingZeroBitCount
      }
      offset += 8 + (number(note, offset + 4, 4) + 7) / 8 * 8
    }
    return 0
  }

  private mutating func readDynamic(
    _ section: (offset: Int, size: Int), _ segments: [(address: Int, offset: Int, size: Int)],
    _ read: (Int, Int) -> [UInt8]?
  ) throws(Damage) {
    guard section.size <= 1 << 16, let bytes = read(section.offset, section.size) else { throw Damage() }
    var strings: [(tag: Int, offset: Int)] = []
    var (table, tableSize, needs, definitions) = (0, 0, 0, 0)
    for start in stride(from: 0, through: bytes.count - 16, by: 16) {
      let value = Self.number(bytes, start + 8, 8)
      let tag = Self.number(bytes, start, 8)
      if tag == 0 { break }
      switch tag {
      case 1, 14, 15, 29: strings.append((tag, value))
      case 5: table = value
      case 10: tableSize = value
      case 0x6fff_fffb: flags = value
      case 0x6fff_fffe: needs = value
      case 0x6fff_fffc: definitions = value
      default: break
      }
    }
    guard !strings.isEmpty || needs != 0 || definitions != 0 else { return }
    /// Where in the file an address is.
    func place(_ address: Int) throws(Damage) -> Int {
      guard let segment = segments.first(where: { $0.address <= address && address - $0.address < $0.size })
      else { throw Damage() }
      let start = segment.offset.addingReportingOverflow(address - segment.address)
      guard !start.overflow else { throw Damage() }
      return start.partialValue
    }
    guard tableSize <= 1 << 32 else { throw Damage() }
    let start = try place(table)
    func text(_ offset: Int) -> String? {
      let place = start.addingReportingOverflow(offset)
      guard !place.overflow, offset < tableSize,
        let bytes = read(place.partialValue, min(4096, tableSize - offset))
      else { return nil }
      return String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
    }
    if needs != 0 { try readNeeds(at: place(needs), text, read) }
    if definitions != 0 { try readDefinitions(at: place(definitions), text, read) }
    for (tag, offset) in strings {
      guard let value = text(offset) else { throw Damage() }
      switch tag {
      case 1: neededLibraries.append(value)
      case 14: soname = value
      case 15: rpath = value
      default: runpath = value
      }
    }
  }

  /// `Elf64_Verneed` and its `Elf64_Vernaux`: a list of libraries, each with a list of versions.
  private mutating func readNeeds(
    at start: Int, _ text: (Int) -> String?, _ read: (Int, Int) -> [UInt8]?
  ) throws(Damage) {
    var offset = start
    for _ in 0..<Self.listLimit {
      guard let row = read(offset, 16), let library = text(Self.number(row, 4, 4)) else { throw Damage() }
      var inner = offset + Self.number(row, 8, 4)
      for _ in 0..<min(Self.listLimit, Self.number(row, 2, 2)) {
        guard let need = read(inner, 16), let name = text(Self.number(need, 8, 4)) else { throw Damage() }
        // A weak one (flag 2) may be missing.
        if Self.number(need, 4, 2) & 2 == 0 { neededVersions.append((library, name)) }
        inner += Self.number(need, 12, 4)
      }
      let next = Self.number(row, 12, 4)
      guard next != 0 else { return }
      offset += next
    }
    throw Damage()
  }

  /// `Elf64_Verdef` and the first `Elf64_Verdaux` of each, which is its own name.
  private mutating func readDefinitions(
    at start: Int, _ text: (Int) -> String?, _ read: (Int, Int) -> [UInt8]?
  ) throws(Damage) {
    var offset = start
    for _ in 0..<Self.listLimit {
      guard let row = read(offset, 20), let own = read(offset + Self.number(row, 12, 4), 8),
        let name = text(Self.number(own, 0, 4))
      else { throw Damage() }
      definedVersions.append(name)
      let next = Self.number(row, 16, 4)
      guard next != 0 else { return }
      offset += next
    }
    throw Damage()
  }

  /// Most libraries, and most versions of one: glibc has some forty.
  private static let listLimit = 256

  /// A little-endian number; one of eight bytes that is beyond `Int` becomes its largest, which is in no file.
  static func number(_ bytes: [UInt8], _ offset: Int, _ count: Int) -> Int {
    Int(clamping: (0..<count).reduce(UInt64(0)) { $0 | UInt64(bytes[offset + $1]) << UInt64(8 * $1) })
  }
}
