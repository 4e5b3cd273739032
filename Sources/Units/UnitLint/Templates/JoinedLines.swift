internal import SystemdUnits

extension TemplateTree {
  /// Text that gets onto the line before it.
  struct Join: Hashable {
    /// The tag that removes the line break.
    let tag: Int
    /// Whether it does so with a `-`.
    let isByMark: Bool
    let offset: Int
    /// Anything else may be meant to continue that line.
    let isSetting: Bool
  }

  /// - Parameter trimsBlocks: Jinja's setting, which removes the line break after each statement.
  func joins(on path: Path, trimsBlocks: Bool) -> [Join] {
    var found: [Join] = []
    var hasText: Bool = false
    var cause: (tag: Int, isByMark: Bool)?
    for piece in path.pieces {
      if case .tag(let number) = piece, isValue(number) {
        // A value on a line of its own may end with a line break.
        hasText = hasText || self.hasText(beside: number, after: true)
        cause = nil
      }
      guard case .text(let number) = piece else { continue }
      let all: ArraySlice<UInt8> = bytes[range(ofText: number)]
      var text: ArraySlice<UInt8> = all
      if number > 0 {
        let before: TemplateTag = tags[number - 1]
        if before.trims.after {
          text = text.drop { $0 <= 0x20 }
        } else if trimsBlocks, before.isStatement,
          text.starts(with: [0x0a]) || text.starts(with: [0x0d, 0x0a])
        {
          text = text.dropFirst(text.first == 0x0d ? 2 : 1)
        }
        if hasText, cause == nil, all[..<text.startIndex].contains(0x0a) {
          cause = (number - 1, before.trims.after)
        }
      }
      if number < tags.count, tags[number].trims.before {
        text = text[..<(text.lastIndex { $0 > 0x20 }.map { $0 + 1 } ?? text.startIndex)]
      }
      let start: ArraySlice<UInt8> = text.drop { $0 == 0x20 || $0 == 0x09 }
      if let cause, let first = start.first, first > 0x20 {
        found.append(
          Join(
            tag: cause.tag, isByMark: cause.isByMark, offset: start.startIndex,
            isSetting: TemplateLines.startsSettingOrSection(start)))
      }
      if !start.isEmpty {
        hasText = (text.split(separator: 0x0a, omittingEmptySubsequences: false).last ?? []).contains {
          $0 > 0x20
        }
        cause = nil
      }
      if hasText, cause == nil, all[text.endIndex...].contains(0x0a) { cause = (number, true) }
    }
    return found
  }
}
