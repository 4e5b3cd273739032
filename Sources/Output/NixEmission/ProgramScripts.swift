internal import Diagnostics
internal import FleetModel

/// How the scripts of a program find their interpreters on NixOS, which has only /bin/sh and /usr/bin/env.
struct ProgramScripts {
  enum Lookup: Equatable {
    /// The package has it look in the PATH.
    case redirected
    /// It does that by itself.
    case searched
  }

  struct Script {
    let file: String
    let interpreter: String
    let lookup: Lookup
    /// The attribute of nixpkgs that supplies the interpreter unless the node has another one.
    var defaultPackage: String?
  }

  /// The interpreters that a profile need not name, with their attributes.
  static let attributes: [String: String] = [
    "bash": "bash", "node": "nodejs", "perl": "perl", "python3": "python3", "ruby": "ruby",
  ]

  /// Without those whose interpreter has a path that NixOS can have too.
  private(set) var all: [Script] = []
  /// The first script whose interpreter is in a home directory, which no node has.
  private(set) var firstInHomeDirectory: (file: String, path: String, interpreter: String)?
  private var main: String?

  init(_ program: Program) {
    if case .script(_, let name, _)? = program.payload?.interpreter { main = name }
    add(program.executable.value, program.payload?.interpreter)
    for file in program.companions { add(file.name, file.interpreter) }
  }

  /// With env, another language than the executable's is the node's choice, such as a Python with libraries.
  private mutating func add(_ file: String, _ interpreter: Program.Interpreter?) {
    guard case .script(let path, let name, let hasSettings)? = interpreter else { return }
    if firstInHomeDirectory == nil, ["/home/", "/root/"].contains(where: path.hasPrefix) {
      firstInHomeDirectory = (file, path, name)
    }
    let isAbsent: Bool = Program.isAbsentOnNixOS(path)
    let lookup: Lookup = isAbsent ? .redirected : .searched
    // patchShebangs fails for settings of env.
    if let attribute = Self.attributes[name], !hasSettings, isAbsent || name == main {
      all.append(Script(file: file, interpreter: name, lookup: lookup, defaultPackage: attribute))
    } else if isAbsent || path == "/usr/bin/env" {
      all.append(Script(file: file, interpreter: name, lookup: lookup))
    }
  }
}

extension Service {
  /// The scripts of the programs that the flake packages.
  var packagedScripts: [ProgramScripts.Script] {
    programs.filter { $0.nix?.value.input == "self" }.flatMap { ProgramScripts($0).all }
  }
}
