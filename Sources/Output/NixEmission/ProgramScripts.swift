internal import Diagnostics
internal import FleetModel

/// How the scripts of a program find their interpreters on NixOS, which has only /bin/sh and /usr/bin/env.
struct ProgramScripts {
  enum Lookup: Equatable {
    /// The package points it to this attribute of nixpkgs.
    case pinned(String)
    /// The package has it look in the PATH.
    case redirected
    /// It does that by itself.
    case searched
  }

  struct Script {
    let file: String
    let interpreter: String
    let lookup: Lookup
  }

  /// The interpreters that a package brings, with their attributes.
  static let attributes: [String: String] = [
    "bash": "bash", "node": "nodejs", "perl": "perl", "python3": "python3", "ruby": "ruby",
  ]

  /// Without those whose interpreter has a path that NixOS can have too.
  private(set) var all: [Script] = []
  private var main: String?

  init(_ program: Program) {
    if case .script(_, let name, _)? = program.payload?.interpreter { main = name }
    add(program.executable.value, program.payload?.interpreter)
    for file in program.companions { add(file.name, file.interpreter) }
  }

  /// With env, another language than the executable's is the node's choice, such as a Python with libraries.
  private mutating func add(_ file: String, _ interpreter: Program.Interpreter?) {
    guard case .script(let path, let name, let hasSettings)? = interpreter else { return }
    let isAbsent: Bool = Program.isAbsentOnNixOS(path)
    // patchShebangs fails for settings of env.
    if let attribute = Self.attributes[name], !hasSettings, isAbsent || name == main {
      all.append(Script(file: file, interpreter: name, lookup: .pinned(attribute)))
    } else if isAbsent || path == "/usr/bin/env" {
      all.append(Script(file: file, interpreter: name, lookup: isAbsent ? .redirected : .searched))
    }
  }
}
