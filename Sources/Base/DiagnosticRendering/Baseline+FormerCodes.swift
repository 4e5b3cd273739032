internal import Diagnostics

extension Baseline {
  /// For each rule that was split from another, the code under which a stored baseline may list its findings.
  private static let formerCodes: [String: String] = [
    "DR010": "DR001", "DR011": "DR004", "EN025": "EN002", "EX060": "EX013", "EX061": "EX039",
    "EX062": "EX039", "EX063": "EX001", "EX064": "EX007", "EX065": "EX042", "EX066": "EX030",
    "EX067": "EX031", "EX068": "EX033", "GR052": "GR037", "GR053": "GR011", "GR054": "GR012",
    "GR055": "GR021", "GR057": "GR024", "GR058": "GR006", "GR060": "GR024", "IN016": "IN006",
    "IN017": "IN007",
    "LC030": "LC013", "LC031": "LC005", "LC032": "LC012", "LC033": "LC013", "SY037": "SY012",
    "SY038": "SY035", "SY039": "SY006", "SY040": "SY034", "SY041": "SY021", "SY042": "SY004",
    "SY044": "SY014", "SY045": "SY024", "SY046": "SY024", "SY047": "SY026", "TI016": "TI004",
    "TI017": "TI006", "TI018": "TI001",
  ]

  /// Returns the code that a finding had before its rule was split, or else its present code.
  static func formerCode(of finding: Diagnostic) -> Code {
    formerCodes[finding.code.description].flatMap(Code.init(parsing:)) ?? finding.code
  }
}
