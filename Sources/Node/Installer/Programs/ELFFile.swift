/// The processor, loader and libraries that a 64-bit, little-endian ELF file needs (elf(5)).
struct ELFFile {
  /// The file is damaged, or is not a 64-bit, little-endian ELF file.
  struct FormatError: Error {}

  /// Returns a range of the file's bytes, or `nil` if the range is not within the file.
  typealias Read = (_ offset: Int, _ count: Int) -> [UInt8]?

  /// The values of `e_machine`.
  enum Machine {
    static let amd64: Int = 62
    static let arm64: Int = 183
  }

  /// The values of `p_type`.
  private enum SegmentType {
    static let load: Int = 1
    static let dynamic: Int = 2
    static let interpreter: Int = 3
    static let gnuProperty: Int = 0x6474_e553
  }

  /// The values of `d_tag`.
  private enum DynamicTag {
    static let end: Int = 0
    static let needed: Int = 1
    static let stringTable: Int = 5
    static let stringTableSize: Int = 10
    static let soname: Int = 14
    static let rpath: Int = 15
    static let runpath: Int = 29
    static let flags: Int = 0x6fff_fffb
    static let definedVersions: Int = 0x6fff_fffc
    static let neededVersions: Int = 0x6fff_fffe
  }

  /// A part of the file, and the virtual address at which it is loaded.
  private struct Segment {
    let address: Int
    let offset: Int
    let size: Int
  }

  /// The part of the file that holds the names of libraries, directories and versions.
  private struct StringTable {
    let offset: Int
    let size: Int

    /// Reads the null-terminated string that begins at an index of the table.
    func readString(at index: Int, using read: Read) throws(FormatError) -> String {
      let start = offset.addingReportingOverflow(index)
      guard !start.overflow, index < size,
        let bytes = read(start.partialValue, min(ELFFile.valueSizeLimit, size - index))
      else { throw FormatError() }
      return String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
    }
  }

  private static let fileHeaderSize: Int = 64
  private static let programHeaderSize: Int = 56
  private static let dynamicEntrySize: Int = 16
  /// The largest size of a string or a note.
  private static let valueSizeLimit: Int = 4096
  /// The largest number of libraries, and of versions of one library. glibc has about forty versions.
  private static let listLimit: Int = 256
  /// `ET_DYN`.
  private static let sharedObjectType: Int = 3
  /// `DF_1_PIE`.
  private static let positionIndependentProgramFlag: Int = 0x800_0000
  /// `DF_1_NODEFLIB`.
  private static let noSystemDirectoriesFlag: Int = 0x800
  /// `VER_FLG_WEAK`, which marks a version that may be missing.
  private static let weakVersionFlag: Int = 2
  /// `GNU_PROPERTY_X86_ISA_1_NEEDED`, whose value has a bit for each level.
  private static let processorLevelProperty: Int = 0xc000_8002

  /// The architecture, as a value of `e_machine`.
  private(set) var machine: Int = 0
  /// The level of x86-64 that the file was compiled for, from 1 to 4, or 0 if it does not state one.
  private(set) var processorLevel: Int = 0
  /// The path of the dynamic loader, if the file has one.
  private(set) var interpreter: String?
  private(set) var neededLibraries: [String] = []
  /// `DT_RPATH`: directories, separated by colons, that also apply to the libraries that this file loads.
  private(set) var rpath: String?
  /// `DT_RUNPATH`: directories that apply only to this file's own libraries. It disables `rpath`.
  private(set) var runpath: String?
  /// `DT_SONAME`: the name by which other files refer to this library.
  private(set) var soname: String?
  /// The symbol versions that the file needs, each with the library that must define it.
  private(set) var neededVersions: [(library: String, name: String)] = []
  /// The symbol versions that the file defines.
  private(set) var definedVersions: [String] = []
  private var isSharedObject: Bool = false
  /// The value of `DT_FLAGS_1`.
  private var flags: Int = 0

  /// Whether the file is meant to be loaded by a program, and is not a position-independent program.
  var isLibrary: Bool {
    isSharedObject && interpreter == nil && flags & Self.positionIndependentProgramFlag == 0
  }
  /// Whether the loader may take the file's libraries from the system's directories.
  var usesSystemDirectories: Bool { flags & Self.noSystemDirectoriesFlag == 0 }

  /// Returns whether a file's first bytes are the magic number of ELF.
  static func isELF(_ header: [UInt8]) -> Bool { header.starts(with: [0x7F, 0x45, 0x4C, 0x46]) }

  /// Returns whether an ELF file's first bytes mark it as a 32-bit file.
  static func is32Bit(_ header: [UInt8]) -> Bool { header.dropFirst(4).first == 1 }

  /// Parses the headers and the dynamic section of a file.
  init(reading read: Read) throws(FormatError) {
    guard let header = read(0, Self.fileHeaderSize), Self.isELF(header) else { throw FormatError() }
    let is64Bit = header[4] == 2
    let isLittleEndian = header[5] == 1
    guard is64Bit, isLittleEndian else { throw FormatError() }
    isSharedObject = header.littleEndianInteger(at: 16, size: 2) == Self.sharedObjectType
    machine = header.littleEndianInteger(at: 18, size: 2)
    let tableOffset = header.littleEndianInteger(at: 32, size: 8)
    let entrySize = header.littleEndianInteger(at: 54, size: 2)
    let entryCount = header.littleEndianInteger(at: 56, size: 2)
    guard entrySize >= Self.programHeaderSize, entryCount <= 128, tableOffset < 1 << 40,
      let table = read(tableOffset, entrySize * entryCount)
    else { throw FormatError() }
    try readSegments(listedIn: table, entrySize: entrySize, using: read)
  }

  /// Reads the interpreter, the processor level and the dynamic section that the program header table points to.
  private mutating func readSegments(
    listedIn table: [UInt8], entrySize: Int, using read: Read
  ) throws(FormatError) {
    var loadedSegments: [Segment] = []
    var dynamicSection: Segment?
    for start in stride(from: 0, to: table.count, by: entrySize) {
      let segment = Segment(
        address: table.littleEndianInteger(at: start + 16, size: 8),
        offset: table.littleEndianInteger(at: start + 8, size: 8),
        size: table.littleEndianInteger(at: start + 32, size: 8))
      switch table.littleEndianInteger(at: start, size: 4) {
      case SegmentType.load:
        loadedSegments.append(segment)
      case SegmentType.dynamic:
        dynamicSection = segment
      case SegmentType.interpreter:
        guard segment.size <= Self.valueSizeLimit, let path = read(segment.offset, segment.size) else {
          throw FormatError()
        }
        interpreter = String(decoding: path.prefix { $0 != 0 }, as: UTF8.self)
      case SegmentType.gnuProperty where segment.size <= Self.valueSizeLimit:
        guard let note = read(segment.offset, segment.size) else { throw FormatError() }
        processorLevel = Self.processorLevel(inNote: note)
      default:
        break
      }
    }
    if let dynamicSection { try readDynamicSection(dynamicSection, segments: loadedSegments, using: read) }
  }

  /// Returns the highest level of x86-64 that a GNU property note requires, or 0 if it requires none.
  private static func processorLevel(inNote note: [UInt8]) -> Int {
    // After a header of 16 bytes, each property has a type, a size, and a value that is padded to 8 bytes.
    var offset = 16
    while offset + 12 <= note.count {
      if note.littleEndianInteger(at: offset, size: 4) == processorLevelProperty {
        return Int.bitWidth - note.littleEndianInteger(at: offset + 8, size: 4).leadingZeroBitCount
      }
      let valueSize = note.littleEndianInteger(at: offset + 4, size: 4)
      offset += 8 + (valueSize + 7) / 8 * 8
    }
    return 0
  }

  /// Reads and stores the file's libraries, search paths, own name, flags and symbol versions.
  private mutating func readDynamicSection(
    _ section: Segment, segments: [Segment], using read: Read
  ) throws(FormatError) {
    guard section.size <= 1 << 16, let bytes = read(section.offset, section.size) else { throw FormatError() }
    var stringEntries: [(tag: Int, offset: Int)] = []
    var stringTableAddress = 0
    var stringTableSize = 0
    var neededVersionsAddress = 0
    var definedVersionsAddress = 0
    for start in stride(from: 0, through: bytes.count - Self.dynamicEntrySize, by: Self.dynamicEntrySize) {
      let tag = bytes.littleEndianInteger(at: start, size: 8)
      let value = bytes.littleEndianInteger(at: start + 8, size: 8)
      if tag == DynamicTag.end { break }
      switch tag {
      case DynamicTag.needed, DynamicTag.soname, DynamicTag.rpath, DynamicTag.runpath:
        stringEntries.append((tag, value))
      case DynamicTag.stringTable: stringTableAddress = value
      case DynamicTag.stringTableSize: stringTableSize = value
      case DynamicTag.flags: flags = value
      case DynamicTag.neededVersions: neededVersionsAddress = value
      case DynamicTag.definedVersions: definedVersionsAddress = value
      default: break
      }
    }
    guard !stringEntries.isEmpty || neededVersionsAddress != 0 || definedVersionsAddress != 0 else { return }
    guard stringTableSize <= 1 << 32 else { throw FormatError() }
    let strings = StringTable(
      offset: try Self.fileOffset(of: stringTableAddress, in: segments), size: stringTableSize)
    if neededVersionsAddress != 0 {
      let offset = try Self.fileOffset(of: neededVersionsAddress, in: segments)
      try readNeededVersions(at: offset, strings: strings, using: read)
    }
    if definedVersionsAddress != 0 {
      let offset = try Self.fileOffset(of: definedVersionsAddress, in: segments)
      try readDefinedVersions(at: offset, strings: strings, using: read)
    }
    for (tag, offset) in stringEntries { store(try strings.readString(at: offset, using: read), forTag: tag) }
  }

  /// Stores a string of the dynamic section in the property that its tag stands for.
  private mutating func store(_ value: String, forTag tag: Int) {
    switch tag {
    case DynamicTag.needed: neededLibraries.append(value)
    case DynamicTag.soname: soname = value
    case DynamicTag.rpath: rpath = value
    default: runpath = value
    }
  }

  /// Converts a virtual address to an offset in the file, and throws if no segment contains it.
  private static func fileOffset(of address: Int, in segments: [Segment]) throws(FormatError) -> Int {
    guard let segment = segments.first(where: { $0.address <= address && address - $0.address < $0.size })
    else { throw FormatError() }
    let offset = segment.offset.addingReportingOverflow(address - segment.address)
    guard !offset.overflow else { throw FormatError() }
    return offset.partialValue
  }

  /// Fills `neededVersions` from a list of libraries (`Elf64_Verneed`), each with its versions (`Elf64_Vernaux`).
  private mutating func readNeededVersions(
    at start: Int, strings: StringTable, using read: Read
  ) throws(FormatError) {
    var offset = start
    for _ in 0..<Self.listLimit {
      guard let entry = read(offset, 16) else { throw FormatError() }
      let versionCount = entry.littleEndianInteger(at: 2, size: 2)
      let library = try strings.readString(at: entry.littleEndianInteger(at: 4, size: 4), using: read)
      var versionOffset = offset + entry.littleEndianInteger(at: 8, size: 4)
      for _ in 0..<min(Self.listLimit, versionCount) {
        guard let version = read(versionOffset, 16) else { throw FormatError() }
        let isWeak = version.littleEndianInteger(at: 4, size: 2) & Self.weakVersionFlag != 0
        let name = try strings.readString(at: version.littleEndianInteger(at: 8, size: 4), using: read)
        if !isWeak { neededVersions.append((library, name)) }
        versionOffset += version.littleEndianInteger(at: 12, size: 4)
      }
      let distanceToNext = entry.littleEndianInteger(at: 12, size: 4)
      guard distanceToNext != 0 else { return }
      offset += distanceToNext
    }
    throw FormatError()
  }

  /// Fills `definedVersions` from a list of `Elf64_Verdef`. The first `Elf64_Verdaux` of each has the version's name.
  private mutating func readDefinedVersions(
    at start: Int, strings: StringTable, using read: Read
  ) throws(FormatError) {
    var offset = start
    for _ in 0..<Self.listLimit {
      guard let entry = read(offset, 20),
        let nameEntry = read(offset + entry.littleEndianInteger(at: 12, size: 4), 8)
      else { throw FormatError() }
      let name = try strings.readString(at: nameEntry.littleEndianInteger(at: 0, size: 4), using: read)
      definedVersions.append(name)
      let distanceToNext = entry.littleEndianInteger(at: 16, size: 4)
      guard distanceToNext != 0 else { return }
      offset += distanceToNext
    }
    throw FormatError()
  }
}
