/// A service's sandbox: a preset, and what is different.
public struct Sandbox: Sendable {
  /// A deviation from the preset, with its reason.
  public struct Exception: Sendable {
    /// What an exception does with the preset's value. The raw value is the end of its key.
    public enum Operation: String, Sendable {
      /// Replaces the value, perhaps without regard to the items of a list.
      case set = ""
      /// Replaces the value on purpose.
      case replace = "="
      case add = "+"
      case remove = "-"
    }

    public var directive: Sourced<String>
    public var operation: Operation
    /// Its value here; several lines where the directive is a list.
    public var values: [Sourced<String>]
    public var reason: Sourced<String>

    public init(
      directive: Sourced<String>, operation: Operation = .set, values: [Sourced<String>],
      reason: Sourced<String>
    ) {
      self.directive = directive
      self.operation = operation
      self.values = values
      self.reason = reason
    }

    /// Its key in a profile, such as `SystemCallFilter+`.
    public var key: String { directive.value + operation.rawValue }

    /// Whether the preset's value is discarded.
    public var replacesValue: Bool { operation == .set || operation == .replace }
  }

  /// The preset's name: a row of `Hardening`.
  public var preset: Sourced<String>
  /// In order of directive.
  public var exceptions: [Exception]

  public init(preset: Sourced<String>, exceptions: [Exception]) {
    self.preset = preset
    self.exceptions = exceptions
  }
}
