public import Diagnostics

/// What `imagegen import` refuses.
public enum ImportRules {
  public static let all: [Rule] = [notATable, brokenRow, unusableValue, contradiction, unclearMachine]

  public static let notATable: Rule = Rule(
    "IM001", "not-a-table",
    finds: "A file that is not a CSV table with a column for the nodes' names, or that is too large.",
    why: "imagegen cannot tell which values belong to which node.",
    example: "n1,192.168.100.11", instead: "Name,IP Address\nn1,192.168.100.11")

  public static let brokenRow: Rule = Rule(
    "IM002", "broken-row", finds: "A row of a table whose cells may not be under their headers.",
    why: "A node would get the value of another column, which may be a password.",
    example: "Name,Rack,Serial\nn1,R1, top,CZ001", instead: "Name,Rack,Serial\nn1,\"R1, top\",CZ001")

  public static let unusableValue: Rule = Rule(
    "IM003", "unusable-value", finds: "A cell or a reported value that a node cannot take as it is.",
    why: "A spreadsheet rounds what looks like a number, and the node would then match no machine.",
    example: "Name,Serial\nn1,5.25401E+11", instead: "Name,Serial\nn1,525401234567")

  public static let contradiction: Rule = Rule(
    "IM004", "contradicting-value",
    finds: "An imported value that differs from the one in a profile, in the secret store or in another row.",
    why: "An import never changes a value, because it cannot know which of the two is right.",
    example: "Name,Serial\nn1,CZ001\nn1,CZ002", instead: "Name,Serial\nn1,CZ001\nn2,CZ002")

  public static let unclearMachine: Rule = Rule(
    "IM005", "unclear-machine",
    finds: "A discovered machine whose node or system disk would have to be guessed.",
    why: "The installation would wipe the wrong disk, or the disk of another machine.",
    example: "imagegen import discovered profiles/rack --from /srv/pxe",
    instead: "imagegen import discovered profiles/rack --from /srv/pxe --disk 480GB")
}
