internal import Encodings

extension JSONValue {
  /// Returns an array with one object for each row of a table, whose columns have the given keys.
  static func table(_ rows: [[String]], keys: [String]) -> JSONValue {
    .array(rows.map { row in .object(zip(keys, row).map { Member($0, .string($1)) }) })
  }
}
