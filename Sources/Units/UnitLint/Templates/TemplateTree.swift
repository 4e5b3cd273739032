internal import SystemdUnits

/// The conditions and loops of a template, and the texts that they may leave.
struct TemplateTree {
  /// The text before a tag, or after the last, is known by the number of that tag.
  indirect enum Piece {
    case text(Int)
    case tag(Int)
    case block(Block)
  }

  struct Block {
    enum Role {
      /// It decides which settings there are.
      case lines
      /// It only adds lines to a continued value. All such blocks are tried together.
      case arguments
      /// It is a part of a value, which is then not judged.
      case value
      case definition
    }

    var branches: [(tag: Int, test: TemplateTag.Test?, body: [Piece])]
    var end: Int = 0
    var role: Role = .lines
  }

  struct Failure: Error {
    /// `nil` where the template may be right, and the linter cannot follow it.
    var problem: (range: Range<Int>, message: String, help: String)?
  }

  /// A way through the template.
  struct Path {
    var answers: [TemplateQuestion: Bool] = [:]
    /// The texts and the tags that are not of blocks, in order.
    var pieces: [Piece] = []
    /// The bytes that are not in the result.
    var removed: [Range<Int>] = []
    /// The branches that it takes, with the questions that lead into each.
    var branches: [(range: Range<Int>, questions: [TemplateQuestion])] = []
    /// The first question without an answer, at which the way ends.
    var open: TemplateQuestion?
  }

  /// Stands for all blocks of the role `arguments`.
  static let arguments: TemplateQuestion = TemplateQuestion(text: "", isLoop: false)
  private static let deepest: Int = 32

  let bytes: [UInt8]
  let tags: [TemplateTag]
  private(set) var pieces: [Piece] = []
  /// Whether each tag of a block is at the start or the end of a line, so that taking it out joins no words.
  private(set) var isOfLines: Bool = true

  init(_ bytes: [UInt8], _ language: TemplateLanguage) throws(Failure) {
    (self.bytes, tags) = (bytes, TagScanner.tags(in: bytes, language))
    var open: [(block: Block, end: String, before: [Piece])] = []
    if tags.contains(where: { if case .unknown = $0.meaning { true } else { false } }) { throw Failure() }
    for (number, tag) in tags.enumerated() {
      pieces.append(.text(number))
      switch tag.meaning {
      case .value, .nothing, .unknown: pieces.append(.tag(number))
      case .broken(let message, let help):
        throw Failure(problem: language == .jinja(isCertain: false) ? nil : (tag.range, message, help))
      case .start(let end, let test, let isDefinition):
        guard open.count < Self.deepest else { throw Failure() }
        open.append(
          (Block(branches: [(number, test, [])], role: isDefinition ? .definition : .lines), end, pieces))
        pieces = []
      case .branch, .end:
        guard var top = open.popLast() else {
          throw Failure(
            problem: (
              tag.range, "no condition or loop is open here", "remove the tag, or add the one that starts it"
            ))
        }
        top.block.branches[top.block.branches.count - 1].body = pieces
        if case .branch(let test) = tag.meaning {
          top.block.branches.append((number, test, []))
          open.append(top)
          pieces = []
          continue
        }
        guard case .end(top.end) = tag.meaning else {
          throw Failure(
            problem: (
              tag.range, "the open block has no \(top.end) before this tag",
              "write \(top.end) in its place, or add that tag before it"
            ))
        }
        top.block.end = number
        if top.block.role == .lines { top.block.role = role(of: top.block) }
        pieces = top.before
        pieces.append(.block(top.block))
      }
    }
    if let top = open.last { throw unclosed(top.block, top.end) }
    pieces.append(.text(tags.count))
  }

  private func unclosed(_ block: Block, _ end: String) -> Failure {
    Failure(
      problem: (
        tags[block.branches[0].tag].range, "this block has no \(end)", "add a tag \(end) after its last line"
      ))
  }

  /// The bytes of a text.
  func range(ofText number: Int) -> Range<Int> {
    (number == 0 ? 0 : tags[number - 1].range.upperBound)..<(number == tags.count
      ? bytes.count : tags[number].range.lowerBound)
  }

  /// Whether the line of a tag has anything that stays in the result, before it or after it.
  func hasText(beside number: Int, after: Bool) -> Bool {
    var text: Int = after ? number + 1 : number
    // No line has more tags; the limit keeps a long one cheap.
    for _ in 0..<64 {
      let all: ArraySlice<UInt8> = bytes[range(ofText: text)]
      let stops: (UInt8) -> Bool = { $0 > 0x20 || $0 == 0x0a }
      if let byte = after ? all.first(where: stops) : all.last(where: stops) { return byte != 0x0a }
      let next: Int = after ? text : text - 1
      guard tags.indices.contains(next) else { return false }
      if case .value = tags[next].meaning { return true }
      text += after ? 1 : -1
    }
    return true
  }

  private mutating func role(of block: Block) -> Block.Role {
    let first: Int = block.branches[0].tag
    let whole: Range<Int> = tags[first].range.lowerBound..<tags[block.end].range.upperBound
    guard bytes[whole].contains(0x0a) else {
      // Only some branches may continue the line.
      if (first + 1...block.end).contains(where: { bytes[range(ofText: $0)].last == UInt8(ascii: "\\") }),
        hasText(beside: first, after: false)
      {
        isOfLines = false
      }
      return hasText(beside: first, after: false) || hasText(beside: block.end, after: true) ? .value : .lines
    }
    for number in block.branches.map(\.tag) + [block.end]
    where hasText(beside: number, after: false) && hasText(beside: number, after: true) {
      isOfLines = false
    }
    let lineEnds: [UInt8?] = (first + 1...block.end).flatMap { number in
      let lines = bytes[range(ofText: number)].split(separator: 0x0a, omittingEmptySubsequences: false)
      return lines.dropLast().enumerated().compactMap { index, line -> UInt8?? in
        let last: UInt8? = line.last { $0 > 0x20 }
        // The rest of a tag's own line, and comments, are no lines of the value.
        if index == 0, last == nil, !hasText(beside: number - 1, after: false), !isValue(number - 1) {
          return nil
        }
        return index > 0 && line.first { $0 > 0x20 } == UInt8(ascii: "#") ? nil : .some(last)
      }
    }
    let isContinued: Bool = !lineEnds.isEmpty && lineEnds.allSatisfy { $0 == UInt8(ascii: "\\") }
    let startsSetting: Bool = (first + 1...block.end).contains { number in
      bytes[range(ofText: number)].split(separator: 0x0a).contains(
        where: TemplateLines.startsSettingOrSection)
    }
    return isContinued && !startsSetting && !hasText(beside: block.end, after: false) ? .arguments : .lines
  }

  func isValue(_ number: Int) -> Bool { if case .value = tags[number].meaning { true } else { false } }

  /// The way that some answers give. With `otherwise`, that is the answer to all other questions.
  func path(_ answers: [TemplateQuestion: Bool], otherwise: Bool? = nil) -> Path {
    var path: Path = Path(answers: answers)
    walk(pieces, otherwise, &path)
    return path
  }

  private func walk(_ pieces: [Piece], _ otherwise: Bool?, _ path: inout Path) {
    for piece in pieces where path.open == nil {
      guard case .block(let block) = piece else {
        path.pieces.append(piece)
        if case .tag(let number) = piece, !isValue(number) { path.removed.append(tags[number].range) }
        continue
      }
      let taken: Int? = branch(of: block, otherwise, &path)
      let whole: Range<Int> = tags[block.branches[0].tag].range.lowerBound..<tags[block.end].range.upperBound
      guard let taken else {
        if block.role != .value { path.removed.append(whole) }
        continue
      }
      let next: Int = taken + 1 < block.branches.count ? block.branches[taken + 1].tag : block.end
      let body: Range<Int> = tags[block.branches[taken].tag].range.upperBound..<tags[next].range.lowerBound
      let count: Int = path.removed.count
      path.removed.append(whole.lowerBound..<body.lowerBound)
      path.branches.append(
        (
          body,
          block.role == .arguments ? [Self.arguments] : block.branches[...taken].compactMap(\.test?.question)
        ))
      walk(block.branches[taken].body, otherwise, &path)
      path.removed.append(body.upperBound..<whole.upperBound)
      if block.role == .value { path.removed.removeLast(path.removed.count - count) }
    }
  }

  private func branch(of block: Block, _ otherwise: Bool?, _ path: inout Path) -> Int? {
    if block.role == .definition { return nil }
    for (index, branch) in block.branches.enumerated() {
      guard let test = branch.test else { return index }
      let (question, wanted) =
        block.role == .arguments ? (Self.arguments, true) : (test.question, test.answer)
      guard let answer = path.answers[question] ?? otherwise ?? (block.role == .value ? wanted : nil) else {
        path.open = question
        return nil
      }
      if answer == wanted { return index }
    }
    return nil
  }

  /// Every way; `nil` if there are more than `limit`.
  func paths(limit: Int) -> [Path]? {
    var (open, done): ([[TemplateQuestion: Bool]], [Path]) = ([[:]], [])
    while let answers = open.popLast() {
      let next: Path = path(answers)
      if let question = next.open {
        open += [false, true].map { answers.merging([question: $0]) { $1 } }
      } else {
        done.append(next)
      }
      guard open.count + done.count <= limit else { return nil }
    }
    return done
  }

  /// What a way leaves. Every byte keeps its offset: what is removed becomes spaces, and a line of those a comment.
  func text(of path: Path) -> [UInt8] {
    var text: [UInt8] = bytes
    var isTouched: [Bool] = Array(repeating: false, count: bytes.count)
    for range in path.removed {
      let lastBreak: Int? = bytes[range].lastIndex(of: 0x0a)
      for index in range where index != lastBreak { (text[index], isTouched[index]) = (0x20, true) }
    }
    for whole in text.split(separator: 0x0a) where isTouched[whole.indices].contains(true) {
      let line: ArraySlice<UInt8> = whole.last == 0x0d ? whole.dropLast() : whole
      guard let last = line.lastIndex(where: { $0 > 0x20 }) else {
        text[line.startIndex] = UInt8(ascii: "#")
        continue
      }
      if text[last] == UInt8(ascii: "\\"), !isTouched[last + 1..<line.endIndex].contains(false) {
        text.swapAt(last, line.endIndex - 1)
      }
    }
    return text
  }
}
