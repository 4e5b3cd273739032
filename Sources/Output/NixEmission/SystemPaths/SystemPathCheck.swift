internal import Diagnostics
internal import FleetModel
internal import SystemdUnits

/// Finds the files of services that would break the build of a NixOS system, or that nothing there reads.
struct SystemPathCheck {
  let node: Node
  let units: [UnitFile]
  /// The text of each file, by its path on the node.
  let contents: [TargetPath: [UInt8]]

  var report: Report {
    var report = Report()
    for service in node.services {
      for file in service.files {
        if let finding = examine(file.path, of: service, isRead: file.isReadOnNixOS) { report.add(finding) }
      }
      if let path = service.environmentFile?.path, let finding = examine(path, of: service) {
        report.add(finding)
      }
    }
    return report
  }

  private func examine(_ path: Sourced<TargetPath>, of service: Service, isRead: Bool = false) -> Diagnostic?
  {
    let file = path.value.description
    // FL072 has refused a reserved path already.
    guard let systemPath = SystemPath.containing(file), systemPath.kind != .reserved else { return nil }
    guard !SystemPath.isSSHClientSettings(path.value) else { return nil }
    let help = systemPath.advice
    let (span, nodeName) = (path.span ?? service.name.span, node.name.value.description)
    if systemPath.kind == .generated {
      return Diagnostic(
        .fileBreaksSystem,
        "NixOS generates \(systemPath.path) itself, so a system with \(file) cannot be built",
        at: span, help: help, node: nodeName)
    }
    guard systemPath.kind == .unread || service.isFilesOnly, !isRead,
      !isReferredTo(path.value, in: systemPath)
    else {
      return nil
    }
    return Diagnostic(
      .unreadFile, "nothing on NixOS reads \(file)", at: span,
      help: help + "; or, if a program of yours reads that path, add `read-on-nixos: true` to the file",
      node: nodeName)
  }

  /// Returns whether a command, a variable, a task, another file or a module of the user's names the file or its directory.
  private func isReferredTo(_ path: TargetPath, in systemPath: SystemPath) -> Bool {
    let directives = units.flatMap(\.sections).flatMap(\.directives).filter { directive in
      ["Exec", "Environment", "LoadCredential"].contains(where: directive.key.hasPrefix)
    }
    let otherFiles = node.services.flatMap(\.files).map(\.path.value).filter { $0 != path }
    let texts =
      directives.map(\.value) + node.services.flatMap(\.tasks).map(\.script)
      + (otherFiles.compactMap { contents[$0] } + node.ownModules.flatMap(\.files).map(\.bytes)).map {
        String(decoding: $0, as: UTF8.self)
      }
    return texts.contains { text in
      text.split(whereSeparator: { $0.isWhitespace || "\"'=:;,()".contains($0) }).contains { word in
        // systemd's prefix `-` marks an optional file.
        let name = word.drop { $0 == "-" }.prefix { $0 != "*" }
        let directory = name.hasSuffix("/") ? name : name + "/"
        return name.hasPrefix(systemPath.path) && (path.description + "/").hasPrefix(directory)
      }
    }
  }
}

extension Rule {
  static let fileBreaksSystem: Rule = .init(
    "NX055", "file-breaks-nixos",
    finds: "A service's file at a path in /etc that NixOS generates itself.",
    why: """
      Directories such as /etc/tmpfiles.d are each one link into the read-only Nix store, and a file such as \
      /etc/pam.d/sshd has a source already. Nix cannot build the system.
      """,
    example: #"files: {directories: {path: /etc/tmpfiles.d/app.conf, text: "d /run/app"}}"#,
    instead: #"nix: app.nix  # systemd.tmpfiles.rules = [ "d /run/app" ];"#)

  static let unreadFile: Rule = .init(
    "NX056", "file-unread-on-nixos", stopsOnlyReleases: true,
    finds: "A service's file at a path that Debian's programs read, and those of NixOS do not.",
    why: """
      The file would have no effect. An `AllowUsers` rule for sshd, for example, restricts nobody. If a program of yours, \
      or a module from a flake input, reads that path by itself, write `read-on-nixos: true`.
      """,
    example: "files: {ssh: {path: /etc/ssh/sshd_config.d/app.conf, text: AllowUsers root}}",
    instead: #"nix: ssh.nix  # services.openssh.extraConfig = "AllowUsers root";"#)
}
