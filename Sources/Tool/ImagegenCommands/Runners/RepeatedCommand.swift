internal import Diagnostics
internal import FleetAccess

/// The command line that makes the same plan again. Messages offer it, always in its current spelling.
struct RepeatedCommand {
  let verb: OfferedCommand.Verb
  /// The operands and options, without `--yes` and those in `decisions`.
  let arguments: [String]
  /// The options that other offered commands for this fleet need as well.
  var decisions: [CommandSuggestions.PersistentOption] = []
}
