internal import Diagnostics
internal import Host

extension Lab {
  /// Starts a lab with a network of its own and a copy of each host, for experiments that must leave this one as it is.
  ///
  /// The copied hosts are off. The copy is deleted when this process ends, even if it is killed.
  func startCopy() throws(CommandFailure) -> Lab {
    try call("start_copy", "\(HostMachine.process)", toDo: "copy the lab")
    return Lab(directory: "\(directory)/copy-\(HostMachine.process)")
  }

  /// Deletes the copy that this process has started.
  func stopCopy() throws(CommandFailure) {
    try call("stop_copy", "\(HostMachine.process)", toDo: "delete the copy of the lab")
  }
}
