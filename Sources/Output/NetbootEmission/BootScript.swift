/// A node's iPXE script (ipxe.org/scripting), in the commands that Debian 12's build has.
///
/// All addresses in it are relative, so that any server can serve it. Every command that may fail is
/// followed by what to do then: an unguarded failure ends a script and leaves the machine where it is.
enum BootScript {
  /// How often the files are asked for before the machine goes on to its disk.
  static let tries = 5

  /// A script that asks for the files as often as it may. A `LastResort` must follow.
  ///
  /// - Parameters:
  ///   - node: The node, for the console.
  ///   - state: What the server thinks of it; told on the console as well.
  ///   - setup: Commands before the first try.
  ///   - kernel: Where it is.
  ///   - words: The kernel's arguments, without those that name the initrds.
  ///   - initrds: What they are called in iPXE, and where they are, in order.
  static func tried(
    node: String, state: String? = nil, setup: [String] = [], kernel: String,
    words: [String], initrds: [(name: String, uri: String)]
  ) -> String {
    let said = state.map { "node=\(node) state=\($0)" } ?? "node=\(node)"
    let commandLine = KernelCommandLine.text(of: words, loading: initrds.map(\.name))
    var lines = ["#!ipxe"] + setup
    lines += [
      // A number needs its type: `set tries 0` is a text that `inc` refuses.
      "set tries:int32 0",
      ":again",
      "echo IMAGEGEN-BOOT \(said) try=${tries} platform=${platform}",
      "imgfree",
      "kernel --name kernel \(kernel) \(commandLine) || goto retry",
    ]
    lines += initrds.map { "initrd --name \($0.name) \($0.uri) || goto retry" }
    lines += [
      "boot kernel || goto retry",
      ":retry",
      "echo IMAGEGEN-FAIL stage=fetch node=\(node) errno=${errno}",
      "inc tries",
      "iseq ${tries} \(tries) && goto fail ||",
      "sleep 3",
      "goto again",
      ":fail",
      "echo IMAGEGEN-GIVEUP node=\(node)",
    ]
    return lines.joined(separator: "\n") + "\n"
  }
}
