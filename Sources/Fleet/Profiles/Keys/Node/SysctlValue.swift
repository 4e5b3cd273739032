internal import Diagnostics

/// The values of `sysctl`. Most settings take numbers, so a boolean has to become one.
enum SysctlValue {
  static let grammar: ScalarType = ScalarType(
    "a sysctl value", grammarForKey: grammar(forKey:), accepts: isValid)

  /// Settings whose value is a name, a path or a command, and may thus be any word.
  private static let textKeys: Set<String> = [
    "kernel.core_pattern", "kernel.domainname", "kernel.hostname", "kernel.hotplug", "kernel.modprobe",
    "kernel.poweroff_cmd",
  ]
  /// Settings that take `on` and `off` instead of 1 and 0.
  private static let switchKeys: Set<String> = ["kernel.printk_devkmsg"]

  private static func grammar(forKey key: String) -> ScalarType {
    guard !textKeys.contains(key) else { return ScalarType(grammar.expected, accepts: isValid) }
    let (enabled, disabled) = switchKeys.contains(key) ? ("on", "off") : ("1", "0")
    return ScalarType(
      grammar.expected, unquotedAliases: Grammar.truthAliases(true: enabled, false: disabled),
      warning: { text, span in
        guard let truth = Grammar.booleanSpellings[text], text != enabled, text != disabled else {
          return nil
        }
        return Diagnostic(
          InputRules.sysctlWord, "the kernel does not take the word \"\(text)\" for \(key)", at: span,
          help: "write `\(truth == "true" ? enabled : disabled)`")
      }, accepts: isValid)
  }

  private static func isValid(_ text: String) -> Bool {
    (1...256).contains(text.utf8.count) && text.utf8.allSatisfy { (32...126).contains($0) }
  }
}
