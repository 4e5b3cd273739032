internal import Diagnostics
internal import FleetModel

/// Scripts that look in the PATH for an interpreter which the node's profile does not install.
enum InterpreterCheck {
  /// Every NixOS has them.
  private static let standard: Set<String> = [
    "awk", "bash", "cat", "echo", "false", "gawk", "nix", "nix-shell", "sed", "sh", "true",
  ]
  /// Attributes of nixpkgs that are not named after their program.
  private static let attributes: [String: String] = ProgramScripts.attributes.merging([
    "Rscript": "R", "csh": "tcsh", "escript": "erlang", "java": "jdk", "make": "gnumake",
    "pwsh": "powershell",
    "python": "python3", "runghc": "ghc", "runhaskell": "ghc", "tclsh": "tcl",
  ]) { $1 }

  static func report(on node: Node) -> Report {
    var report: Report = Report()
    let programs: [Program] = node.services.flatMap(\.programs)
    for program in programs where program.nix?.value.input == "self" {
      if let finding = homeInterpreter(of: program, on: node) { report.add(finding) }
      var known: Set<String> = standard
      for script in ProgramScripts(program).all where script.defaultPackage == nil {
        let name: String = script.interpreter
        // python3.12 is in python312.
        let package: String = attributes[name] ?? name.filter { $0 != "." }
        guard known.insert(name).inserted,
          !node.allPackages.contains(where: { $0.value.isVariant(of: package) }),
          !programs.contains(where: { $0.nix != nil && $0.executable.value == name }),
          !program.companions.contains(where: { $0.name == name })
        else { continue }
        report.add(
          Diagnostic(
            .scriptWithoutInterpreter,
            "\(script.file) needs the interpreter \(name.debugDescription), which no package of the profile has",
            at: program.name.span,
            help: "add \(package.debugDescription) to the service's `packages`, or leave the script out",
            node: node.name.value.description))
      }
    }
    return report
  }

  /// pip and similar tools write the path of the build host's interpreter into a script.
  private static func homeInterpreter(of program: Program, on node: Node) -> Diagnostic? {
    guard let (file, path, name) = ProgramScripts(program).firstInHomeDirectory else { return nil }
    return Diagnostic(
      .scriptWithoutInterpreter,
      "\(file) needs the interpreter \(path.debugDescription), which is in a home directory",
      at: program.name.span, help: "begin the script with \("#!/usr/bin/env \(name)".debugDescription)",
      node: node.name.value.description)
  }
}

extension String {
  /// Such as php83, nodejs_22 or python3Full, but not phpunit or python3Packages.pip.
  fileprivate func isVariant(of package: String) -> Bool {
    let last: Substring = split(separator: ".").last ?? ""
    return last.hasPrefix(package) && last.dropFirst(package.count).first?.isLowercase != true
  }
}

extension Rule {
  static let scriptWithoutInterpreter: Rule = Rule(
    "NX052", "script-without-interpreter", .warning,
    finds: "An executable script of a program whose interpreter is not among the packages of its NixOS node.",
    why: "The service or task that runs the script fails with status 127.",
    example: "program: {server: {source: app, executable: start}}  # app/report has #!/usr/bin/php",
    instead: "packages: [php]",
    ignoreWhen: "The script never runs on a node, or your own Nix module installs the interpreter.")
}
