public import Diagnostics
internal import Encodings
internal import Profiles

/// What a column is read as.
enum Column: Hashable {
  case name
  /// In the network that contains it.
  case address
  /// Of the node's BMC.
  case password
  case key(NodeKey)
}

/// What the headers of tables mean.
public struct ColumnNames {
  private static let usual: [String: Column] = {
    let rows: [(Column, [String])] = [
      (.name, ["node", "name", "hostname", "device"]),
      (.key(.mac), ["mac", "macaddress", "primarymac", "primarymacaddress"]),
      (.address, ["addresses", "ipaddress", "ipv4address", "primaryip", "primaryipv4"]),
      (.key(.serial), ["serial", "serialnumber", "servicetag"]),
      (.key(.bmc), ["oobip", "bmc", "bmcip", "bmcaddress"]), (.password, ["bmcpassword"]),
    ]
    return Dictionary(uniqueKeysWithValues: rows.flatMap { column, words in words.map { ($0, column) } })
  }()

  /// Keys whose values name files or directories. A table comes from others, so it chooses none.
  private static let paths: [[String]] = [
    ["disk", "file"], ["facter"], ["netboot", "image"], ["secrets-directory"], ["first-boot", "executable"],
    ["override"],
  ]

  /// Those of the command line; no column means that the header is ignored.
  private var chosen: [String: (header: String, column: Column?)] = [:]

  /// - Parameter words: Each is `HEADER=KEY`.
  public init(_ words: [String]) throws(CommandFailure) {
    for word in words {
      guard let sign = word.lastIndex(of: "="), sign != word.startIndex else {
        throw .usage(
          "--column \(shellWord(word)) does not name a header and a key",
          help: "write HEADER=KEY, such as --column 'Disk S/N=disk.serial'")
      }
      let (header, key): (String, String) = (String(word[..<sign]), String(word[sign...].dropFirst()))
      let column: Column? =
        switch key {
        case "power.secret": .password
        case "hostname": Self.key(key)
        default: Self.column(key)
        }
      guard column != nil || key.isEmpty else {
        throw .usage(
          "--column \(shellWord(word)): \(key) is not a key that a table can set",
          help: "use node, addresses, power.secret, or a node's key that names no file, such as disk.serial")
      }
      guard chosen.updateValue((header, column), forKey: Self.folded(header)) == nil else {
        throw .usage("--column names the header \(header) twice", help: "remove one of the two")
      }
    }
  }

  /// The columns that are read, if this row is the header.
  func columns(of row: Row) -> [Int: Column] {
    let words: [Int: String] = row.cells.mapValues { Self.folded($0.text) }
    var columns: [Int: Column] = words.compactMapValues { chosen[$0]?.column }
    let taken: Set<Column> = Set(columns.values)
    let others: Set<String> = Set(words.values).subtracting(chosen.keys)
    for (index, cell) in row.cells {
      guard let word = words[index], others.contains(word) else { continue }
      // In NetBox's table of interfaces, Name is that of the interface.
      if word == "name", others.contains("device") || others.contains("node") { continue }
      let column: Column? =
        word == "hostname" && others.contains("node") ? Self.key(word) : Self.column(cell.text)
      if let column, column == .address || !taken.contains(column) { columns[index] = column }
    }
    return columns
  }

  /// The headers of the command line that none of these rows has.
  func unused(by headers: [Row]) -> [String] {
    let met: Set<String> = Set(headers.flatMap { $0.cells.values.map { Self.folded($0.text) } })
    return chosen.filter { !met.contains($0.key) }.map { $0.value.header }.sorted()
  }

  /// A key of one word has to be in lower case: NetBox's Mode is not a node's `mode`.
  private static func column(_ header: String) -> Column? {
    usual[folded(header)] ?? key(header) ?? (header.contains(".") ? key(header.lowercased()) : nil)
  }

  private static func key(_ text: String) -> Column? {
    guard let key = NodeKey(text), key.path != ["disk"], !paths.contains(where: { key.path.starts(with: $0) })
    else { return nil }
    return .key(key)
  }

  private static func folded(_ header: String) -> String {
    header.lowercased().filter { !$0.isWhitespace && !"_-:*".contains($0) }
  }
}
