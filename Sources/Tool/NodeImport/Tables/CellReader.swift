internal import Diagnostics
internal import FleetModel
internal import FleetRules
internal import Profiles

/// Makes a value of a cell. Any cell may be a misplaced password, so no message repeats one.
struct CellReader {
  let cell: Row.Cell
  let source: ValueSource

  /// What NetBox, databases and people write for "no value".
  private static let placeholders: Set<String> = [
    "—", "–", "-", "--", "N/A", "n/a", "NA", "None", "NULL", "TBD",
  ]
  private static let formulaErrors: Set<String> = [
    "#N/A", "#REF!", "#NAME?", "#VALUE!", "#DIV/0!", "#ERROR!",
  ]

  static func isPlaceholder(_ cell: Row.Cell) -> Bool {
    !cell.isMarkedAsText && placeholders.contains(cell.text)
  }

  func name() throws(Diagnostic) -> Name {
    guard cell.text.utf8.allSatisfy({ $0 < 128 }), let name = Name(cell.text.lowercased()) else {
      throw refusal(
        "is not a node's name: a letter, then letters, digits and single hyphens, at most 63 characters",
        help: "write the name without a domain, or remove the row if it is not a node")
    }
    return name
  }

  func address(in networks: [Network]) throws(Diagnostic) -> NodeValue {
    try requireIntact(isIdentity: false)
    guard let address = NodeAddress(cell.text.lowercased()) else {
      throw refusal("is not one IP address", help: "write it as 192.168.100.11, without leading zeros")
    }
    return try NodeValue(address, in: networks, from: source)
  }

  func value(of key: NodeKey, _ networks: [Network]) throws(Diagnostic) -> NodeValue {
    try requireIntact(isIdentity: key.isSerialNumber)
    let text: String = String(cell.text.map { $0.isWhitespace ? " " : $0 })
    let parts: [String] = key.isList ? text.split { ",; ".contains($0) }.map { String($0) } : [text]
    let words: [String] = parts.map { key.spelling(of: $0, networks) }
    guard !words.isEmpty, words.allSatisfy(key.accepts) else {
      let serial: String = "a real serial number of letters, digits and the signs . _ + -"
      throw refusal(
        "is not \(key.isSerialNumber ? serial : key.expected), which \(key) needs",
        help: "correct or empty the cell, or ignore the column with --column HEADER=")
    }
    return NodeValue(key: key, words: words, source: source)
  }

  /// - Parameter isPadded: Whether the table has blanks around its cells.
  func password(isPadded: Bool) throws(Diagnostic) -> BMCPassword {
    try requireIntact(isIdentity: false)
    guard cell.isMarkedAsText || !NodeValue.isAddress(cell.text) else {
      throw refusal("is an address, so the row may be shifted", help: "move the cells under their headers")
    }
    guard isPadded || cell.isMarkedAsText || cell.raw == cell.text else {
      throw refusal(
        "has a blank at its beginning or end, and a BMC locks its account after wrong passwords",
        help: "remove the blank, or write =\"…\" around the password if the blank belongs to it")
    }
    return BMCPassword(line: Array((cell.isMarkedAsText ? cell.raw : cell.text).utf8), source: source)
  }

  /// - Parameter isIdentity: Whether a decimal point or a separator of thousands can only be a spreadsheet's.
  private func requireIntact(isIdentity: Bool) throws(Diagnostic) {
    if cell.text.unicodeScalars.contains(where: {
      $0.properties.generalCategory == .control || $0 == "\u{fffd}"
    }) {
      throw refusal(
        "has a line break, a control character or a damaged character",
        help: "type its value again, on one line")
    }
    guard !cell.isMarkedAsText else { return }
    if Self.formulaErrors.contains(cell.text) {
      throw refusal(
        "has the error of a spreadsheet's formula", help: "format it as text, and type its value again")
    }
    let signs: String = cell.text.filter { !("0"..."9").contains($0) }.lowercased()
    let isExponent: Bool = [".e+", ",e+", "e+", ".e-", ",e-", ".e", ",e"].contains(signs)
    guard cell.text.first?.isNumber == true, cell.text.last?.isNumber == true,
      isExponent || isIdentity && !signs.isEmpty && signs.allSatisfy({ ".,".contains($0) || $0.isWhitespace })
    else { return }
    throw refusal(
      "is a number \(isExponent ? "in scientific notation" : "with a point, a comma or a blank"), "
        + "so a spreadsheet may have lost digits",
      help: "format the column as text, and enter the value again; if it is right, write =\"…\" around it")
  }

  private func refusal(_ predicate: String, help: String) -> Diagnostic {
    source.finding(ImportRules.unusableValue, "the cell " + predicate, help: help)
  }
}
