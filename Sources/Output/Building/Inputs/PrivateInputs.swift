public import Diagnostics
public import FleetModel
internal import Host
internal import NixEmission
internal import SecretStore

/// Keeps secrets and git's history out of the Nix store, where a directory is an input.
public enum PrivateInputs {
  /// Takes the directories with the secrets and with the results of all fleets.
  public static func report(on fleet: Fleet, secrets: String, out: String) -> Report {
    var report = Report()
    for input in fleet.flakeInputs {
      guard let path = input.copy?.directory ?? input.source.absolutePath else { continue }
      let (root, files) = (PrivateFiles.real(path), PrivateFiles(secrets: secrets, out: out))
      let (found, help) =
        input.source.kind == .repository
        ? (
          tracked(in: root).first(where: files.contains),
          "take plain secrets and results out of git with `git rm --cached`"
        )
        : (
          exposed(in: root, of: input, files),
          "name another directory, or write git+file:///PATH, which takes only committed files"
        )
      guard let found else { continue }
      report.add(
        Diagnostic(
          .privateInput,
          "input \(input.name.value) would expose \(WorkingFolder().shown(found)) in the Nix store",
          at: input.url.span, help: help))
    }
    return report
  }

  private static func tracked(in root: String) -> [String] {
    (Git(directory: root).files() ?? []).map { root + "/" + $0 }
  }

  private static func exposed(in root: String, of input: FlakeInput, _ files: PrivateFiles) -> String? {
    let overlap = files.directories.first {
      WorkingFolder.relative($0, to: root) != nil || WorkingFolder.relative(root, to: $0) != nil
    }
    // A copy is made without .git.
    let isWhole = input.copy == nil && !root.hasPrefix("/nix/store/")
    return overlap ?? (isWhole ? PrivateFiles.search(root, for: [".git"]) : nil)
  }
}
