public import Diagnostics
public import FleetModel
internal import Host

extension Lab {
  /// Ends all that runs in the lab, and deletes its hosts, results and secrets. Returns whether there was a lab.
  public func end() throws(CommandFailure) -> Bool {
    guard (try? HostFile.status(directory)) != nil else { return false }
    try locked { () throws(CommandFailure) in
      try stop()
      try delete("")
    }
    return true
  }

  /// Deletes hosts with all their files.
  public func remove(_ hosts: [Name]) throws(CommandFailure) {
    try locked { () throws(CommandFailure) in
      for host in hosts {
        try call("in_keeper", "remove", host.description, toDo: "remove \(host)")
        try delete("hosts/\(host)")
      }
      try OperatorFiles.write(in: self)
    }
  }

  /// Also of a lab whose start or whose keeper was killed.
  func stop() throws(CommandFailure) {
    guard text(of: "cgroup") != nil else { return }
    try call("stop", toDo: "end the lab", help: "run `\(imagegen: .labDown)` as the user who has started it")
  }
}
