public import Diagnostics
public import FleetModel
internal import Host
internal import NixEmission

/// Keeps secrets and git's history out of the Nix store, where a directory is an input.
public enum PrivateInputs {
  /// - Parameter directories: Those with secrets: the stores, and the results of `build`.
  public static func report(on fleet: Fleet, keeping directories: [String]) -> Report {
    var report = Report()
    for input in fleet.flakeInputs where input.source.kind == .path {
      guard let path = input.source.relativePath == nil ? input.source["path"] : input.copy?.directory else {
        continue
      }
      let root = real(path)
      let overlap = directories.first {
        WorkingFolder.relative(real($0), to: root) != nil || WorkingFolder.relative(root, to: real($0)) != nil
      }
      // A copy is made without .git.
      let isWhole = input.copy == nil && !root.hasPrefix("/nix/store/")
      guard let found = overlap ?? (isWhole ? repository(in: root) : nil) else { continue }
      report.add(
        Diagnostic(
          .privateInput, "input \(input.name.value) would copy files of \(found) to the Nix store",
          at: input.url.span,
          help: "name a directory without them, or write git+file:///PATH, which takes only committed files"))
    }
    return report
  }

  private static func repository(in directory: String) -> String? {
    for entry in (try? HostFile.list(directory)) ?? [] where entry.kind == .directory {
      let path = directory + "/" + entry.name
      if let found = entry.name == ".git" ? path : repository(in: path) { return found }
    }
    return nil
  }

  /// An absolute path without links; it need not exist.
  private static func real(_ path: String) -> String {
    let whole = path.hasPrefix("/") ? path : (WorkingFolder().path ?? "") + "/" + path
    var (open, done, links) = (whole.split(separator: "/")[...], "/", 0)
    while let part = open.popFirst() {
      let next = WorkingFolder(done).absolute(String(part))
      // Linux follows 40 links.
      guard links < 40, let target = try? HostFile.target(of: next) else {
        done = next
        continue
      }
      links += 1
      open.insert(contentsOf: target.split(separator: "/"), at: open.startIndex)
      if target.hasPrefix("/") { done = "/" }
    }
    return done
  }
}
