import Host
import Encodings
import Testing

/// The programs under test.
enum BuiltProgram {
  /// The path of a program beside `$IMAGEGEN`, or else beside the test bundle.
  static func path(_ name: String) throws -> String {
    let bundle = try HostFile.target(of: "/proc/self/exe")
    let folder = WorkingFolder.parent(of: HostEnvironment.value("IMAGEGEN") ?? bundle)
    return try #require(HostProgram.find(folder + "/" + name), "\(name) is not built in \(folder)")
  }
}

/// How a run of a program ended.
struct Outcome: Equatable {
  let status: Int32
  let output: String
  let errors: String

  init(_ result: HostProgram.Result) {
    status = result.status
    output = String(decoding: result.output, as: UTF8.self)
    errors = String(decoding: result.errors, as: UTF8.self)
  }

  /// The one JSON document that stdout is.
  func json() throws -> JSONValue { try JSONReader.parse(Array(output.utf8)) }
}
