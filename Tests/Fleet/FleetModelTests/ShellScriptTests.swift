import FleetModel
import Testing

@Suite struct ShellScriptTests {
  @Test(arguments: [
    "serve", "serve --port=$PORT >log 2>&1", "serve 'a; b' \"c && d\" e\\;f",
    "serve $(a | b) \"$(c \"d;\")\" `e; f`",
    "serve $((1 + (2))) # and; more", "serve \\\n  a;",
  ])
  func `one program can take the shell's place`(line: String) {
    #expect(ShellScript(line.utf8).isOneProgram)
    #expect(!ShellScript(line.utf8).passesOnSignals)
    #expect(ShellScript("exec \(line)".utf8).passesOnSignals)
    #expect(!ShellScript("exec \(line)".utf8).hasMisplacedExec)
  }

  @Test(arguments: ["a && b", "a||b", "a; b", "cd src && a", "MODE=live a", ". ./start", "exec a"])
  func `other lines break after exec`(line: String) {
    #expect(!ShellScript(line.utf8).isOneProgram)
    #expect(ShellScript("exec \(line)".utf8).hasMisplacedExec)
  }

  @Test(arguments: [
    "cd / && exec a", "MODE=live exec a", "#!/bin/sh\n# don't\nexec 2>&1\nx=$(b | c)\nexec a \"$@\"\n\n",
    "trap 'kill $p' INT TERM; a & p=$!; wait", "exec bash -euo pipefail -c 'b; exec a'",
    "exec a --shell sh --user b", "trap 'save; exit' TERM; while :; do sleep 1; done",
  ])
  func `the signal reaches the program`(text: String) { #expect(ShellScript(text.utf8).passesOnSignals) }

  @Test(arguments: [
    "", "(", "a; '", "a &", "exec a | tee log", "a | exec b", "a & exec b", "(exec a)", "exec >log; a",
    "a; echo exec b", "exec sh serve", "exec env A=1 sh -c 'a; b'", "trap b EXIT; a & wait", "trap b TERM; a",
  ])
  func `the signal stops at the shell`(text: String) {
    #expect(!ShellScript(text.utf8).passesOnSignals)
    #expect(!ShellScript(text.utf8).isOneProgram)
  }
}
