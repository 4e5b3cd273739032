internal import Diagnostics

/// Rules for values that are valid, but that a program or the kernel takes differently from what was probably meant.
enum InputRules {
  /// All of them, in order of code.
  static let all: [Rule] = [unexpandedText, splitArgument, joinedArguments, sysctlWord]

  static let unexpandedText: Rule = Rule(
    "PR190", "text-not-expanded", .warning,
    finds:
      "`$NAME`, `${NAME}` or a specifier such as `%i` in a command or a variable, outside a shell's script.",
    why:
      "systemd expands these in a unit file, but imagegen passes the text of a profile to the program unchanged.",
    example: "command: [{program: server}, --port, \"${PORT}\"]",
    instead: "command: [{program: server}, --port, {env: PORT}]",
    ignoreWhen: "The program expands the text itself. Write `{literal: TEXT}` to say so.")
  static let splitArgument: Rule = Rule(
    "PR191", "argument-split-at-comma", .warning,
    finds: "An unquoted argument that contains a comma, in a list in brackets.",
    why: "YAML ends the item at the comma, so the program gets the rest as another argument.",
    example: "command: [{program: server}, --peers=a,b]",
    instead: "command: [{program: server}, \"--peers=a,b\"]",
    ignoreWhen: "They are separate arguments. Put a space after the comma to say so.")
  static let joinedArguments: Rule = Rule(
    "PR192", "arguments-in-one-item", .warning,
    finds: "An unquoted item of a command that contains an option and other words.",
    why: "Each item is one argument, with its spaces, so the program does not recognise the option.",
    example: "command: [{program: server}, --workers 4]",
    instead: "command: [{program: server}, --workers, 4]",
    ignoreWhen: "The program expects one argument. Quote the item to say so.")
  static let sysctlWord: Rule = Rule(
    "PR193", "sysctl-word", .warning,
    finds:
      "`on`, `off`, `yes`, `no` or a quoted boolean for a `sysctl` setting that does not take this word.",
    why: "The kernel refuses the value. A Debian node then rolls back, and NixOS keeps the former setting.",
    example: "sysctl: {net.ipv4.ip_forward: on}", instead: "sysctl: {net.ipv4.ip_forward: 1}",
    ignoreWhen: "The setting belongs to a module that takes this word.")
}
