internal import Diagnostics
internal import FleetModel

extension ProfileChange {
  /// The changed keys as lines of YAML. Each replaces the profile's key, except that `environment` has only HOME.
  public var yamlLines: [String] {
    var lines = simpleKeys
    if let homeKey { lines.append(homeKey + (keepsVariables ? "  # beside the other variables" : "")) }
    guard changesSandbox else { return lines }
    guard presetEntry != nil || !exceptionEntries.isEmpty else { return lines + ["sandbox: {}"] }
    lines.append("sandbox:")
    if let presetEntry { lines.append("  " + presetEntry) }
    if !exceptionEntries.isEmpty { lines += ["  except:"] + exceptionEntries.map { "    " + $0 } }
    return lines
  }

  /// The same keys for a line of help: "set `user: web` and `writes: [/srv/uploads]`".
  public var instruction: String {
    var keys = simpleKeys
    if changesSandbox {
      let exceptions =
        exceptionEntries.isEmpty ? nil : "except: {\(exceptionEntries.joined(separator: ", "))}"
      keys.append("sandbox: {\([presetEntry, exceptions].compactMap(\.self).joined(separator: ", "))}")
    }
    if let homeKey { keys.append(homeKey) }
    let note = homeKey != nil && keepsVariables ? " beside the other variables" : ""
    return "set " + keys.map { "`\($0)`" }.joined(separator: " and ") + note
  }

  /// Returns a text as a YAML scalar that is also valid in braces, with quotes only where it needs them.
  public static func scalar(_ text: String) -> String {
    let isPlain =
      text.first.map { $0.isLetter || $0 == "/" } == true && text.last != " "
      && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || " /._-@;'".contains($0)) }
      && !["yes", "no", "true", "false", "on", "off", "null"].contains(text.lowercased())
    guard !isPlain else { return text }
    let escapes = [("\\", #"\\"#), ("\"", #"\""#), ("\n", #"\n"#), ("`", #"\x60"#)]
    return "\"" + escapes.reduce(text) { $0.replacing($1.0, with: $1.1) } + "\""
  }

  /// The changed keys that always fit on one line.
  private var simpleKeys: [String] {
    var keys: [String] = []
    if let user = service.user, user != original.user {
      keys.append("user: \(Self.scalar(user.description))")
    }
    if service.writablePaths.count > original.writablePaths.count {
      let paths = service.writablePaths.map { Self.scalar($0.value.description) }
      keys.append("writes: [\(paths.joined(separator: ", "))]")
    }
    if let name = service.runtimeDirectory?.value, name != original.runtimeDirectory?.value {
      keys.append("runtime-directory: \(Self.scalar(name))")
    }
    if let homeDirectory, original.state.isEmpty {
      keys.append("state: {\(homeDirectory.name.value): \(Self.homeSize)}")
    }
    return keys
  }

  private var homeKey: String? { homeDirectory.map { "environment: {HOME: {state: \($0.name.value)}}" } }

  private var keepsVariables: Bool { original.environment.contains { $0.name.span != nil } }

  /// The preset, unless it is still the default and the profile does not name it.
  private var presetEntry: String? {
    let preset = service.sandbox.preset
    return preset.span != nil || preset.value != original.sandbox.preset.value
      ? "preset: \(preset.value)" : nil
  }

  private var exceptionEntries: [String] {
    service.sandbox.exceptions.map { exception in
      let values = exception.values.map { Self.scalar($0.value) }
      let value = values.count == 1 ? values[0] : "[\(values.joined(separator: ", "))]"
      return "\(exception.key): {value: \(value), reason: \(Self.scalar(exception.reason.value))}"
    }
  }
}
