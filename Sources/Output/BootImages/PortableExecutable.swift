/// A UEFI program in the PE format. Whatever lies outside a damaged file reads as zero.
struct PortableExecutable {
  private let bytes: ArraySlice<UInt8>
  /// The offset of the signature "PE\0\0", which the COFF header follows, or `nil` for a file of another format.
  private let header: Int?

  init(_ program: [UInt8]) {
    bytes = program[...]
    let offset = bytes.littleEndianNumber(at: 0x3c, size: 4)
    header = bytes.littleEndianNumber(at: offset, size: 4) == 0x4550 ? offset : nil
  }

  /// Whether its table of certificates, the fifth data directory of a 64-bit program, is not empty.
  var isSigned: Bool {
    header.map { bytes.littleEndianNumber(at: $0 + 24 + 112 + 36, size: 4) > 0 } ?? false
  }

  /// Returns the contents of a section, which are empty if the program has none of that name.
  func section(named name: String) -> ArraySlice<UInt8> {
    guard let header else { return [] }
    let table = header + 24 + bytes.littleEndianNumber(at: header + 20, size: 2)
    for index in 0..<bytes.littleEndianNumber(at: header + 6, size: 2) {
      let entry = table + 40 * index
      guard sectionName(at: entry, header: header) == name else { continue }
      return bytes.dropFirst(bytes.littleEndianNumber(at: entry + 20, size: 4))
        .prefix(bytes.littleEndianNumber(at: entry + 16, size: 4))
    }
    return []
  }

  /// A name of more than eight bytes is written as `/OFFSET` into the string table, which follows the symbols.
  private func sectionName(at entry: Int, header: Int) -> String {
    let name = text(at: entry, limit: 8)
    guard name.hasPrefix("/"), let offset = UInt(name.dropFirst()) else { return name }
    let symbols = bytes.littleEndianNumber(at: header + 12, size: 4)
    let symbolCount = bytes.littleEndianNumber(at: header + 16, size: 4)
    return text(at: symbols + 18 * symbolCount + Int(offset), limit: 64)
  }

  private func text(at offset: Int, limit: Int) -> String {
    String(decoding: bytes.dropFirst(offset).prefix(limit).prefix { $0 != 0 }, as: UTF8.self)
  }
}

extension ArraySlice<UInt8> {
  /// Returns the unsigned number at an offset from the slice's start, or zero if the slice ends before it does.
  func littleEndianNumber(at offset: Int, size: Int) -> Int {
    let field = dropFirst(offset).prefix(size)
    return field.count == size ? field.reversed().reduce(0) { $0 << 8 | Int($1) } : 0
  }
}
