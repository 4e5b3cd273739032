internal import Diagnostics
internal import FleetModel
internal import YAMLSources

extension ServiceDecoder {
  /// Returns the sandbox's preset, and its exceptions sorted by directive.
  func decodeSandbox() -> Sandbox {
    let sandbox = tree.section(ServiceKeys.sandbox)
    let exceptions = sandbox.section(SandboxKeys.except).entries.compactMap(decodeSandboxException)
    return Sandbox(
      preset: sandbox[SandboxKeys.preset],
      exceptions: exceptions.sorted { $0.directive.value < $1.directive.value })
  }

  /// Returns the exception in an entry of `except`, or `nil` if the entry is incomplete.
  private func decodeSandboxException(from entry: YAMLEntry) -> Sandbox.Exception? {
    let directive = ListOperator.split(entry.key).name
    guard let value = entry.value[SandboxExceptionKeys.value],
      let reason = entry.value[SandboxExceptionKeys.reason],
      let operation = Sandbox.Exception.Operation(rawValue: String(entry.key.dropFirst(directive.count)))
    else { return nil }
    return Sandbox.Exception(
      directive: Sourced(directive, entry.origin), operation: operation, values: value.sourcedTexts,
      reason: reason)
  }
}
