import Diagnostics
import SystemdUnits

/// SY007
enum BlankAfterBackslash {
  static let rule = Rule(
    "SY007", "blank-after-backslash", .warning,
    finds: "A space after the backslash at the end of a line.",
    why: """
      A backslash only continues a line if it is the last character. Here the value ends, and the next line \
      is not part of it.
      """,
    example: "[Service]\nExecStart=/bin/echo one \\ \n  two",
    instead: "[Service]\nExecStart=/bin/echo one \\\n  two")

  static let unitRule = UnitRule(
    rule,
    .file { item, report in
      for assignment in item.source.assignments where assignment.value.utf8.last == UInt8(ascii: "\\") {
        let bytes = item.source.bytes
        let end = assignment.valueRange.upperBound
        var blank = end
        while blank < bytes.count, bytes[blank] == 0x20 || bytes[blank] == 0x09 { blank += 1 }
        guard blank > end else { continue }
        let joinsSetting: Bool = beginsWithSetting(bytes[blank...])
        report.add(
          item.finding(
            rule, "because of the space after the backslash, the value ends here", at: end - 1..<blank,
            help: "remove the space" + (joinsSetting ? ", or the backslash if the value ends here" : ""),
            fix: Fix(.unsafe, [.init(item.source.span(end..<blank), "")])))
      }
    })

  /// Whether the first line that is not a comment looks like a setting or a section, which joining it would take away.
  private static func beginsWithSetting(_ text: ArraySlice<UInt8>) -> Bool {
    var rest: ArraySlice<UInt8> = text.drop { $0 <= 0x20 }
    while let first = rest.first, "#;".utf8.contains(first) {
      rest = rest.drop { $0 != 0x0a }.drop { $0 <= 0x20 }
    }
    guard let first = rest.first else { return false }
    let hasValue: Bool = rest.prefix { $0 != 0x0a }.contains(UInt8(ascii: "="))
    return first == UInt8(ascii: "[") || (Unicode.Scalar(first).properties.isUppercase && hasValue)
  }
}
