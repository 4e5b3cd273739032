import DiagnosticRendering
import Testing

@Suite struct FittedTextTests {
  private let filler = String(repeating: "x", count: 60)

  @Test func `a line of 80 columns stays, whatever colours it has`() {
    let line = "\u{1b}[1;31m" + filler + "\u{1b}[0m  " + String(repeating: "y", count: 18)
    #expect(FittedText.of(line + "\n\n") == line + "\n\n")
    #expect(FittedText.of(line + "y").contains("\n  y"))
  }

  @Test func `a line is broken between cells, then after commas, then between words`() {
    #expect(
      FittedText.of("     \(filler)  stops a.service, b") == "     \(filler)\n       stops a.service, b")
    #expect(
      FittedText.of("\(filler), by one at noon, and a few more")
        == "\(filler), by one at noon,\n  and a few more")
    #expect(
      FittedText.of("\(filler) by one at noon and then more") == "\(filler) by one at noon and\n  then more")
  }

  @Test func `a command is never broken`() {
    let command = "`imagegen deploy shop --out '\(filler),  and more' --yes`"
    #expect(FittedText.of("run \(command) to do this") == "run\n  \(command)\n  to do this")
  }
}
