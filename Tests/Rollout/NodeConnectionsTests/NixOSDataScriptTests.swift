import Host
import Testing

@testable import NodeConnections

/// The hold, the record of restores and the migrations of a NixOS node, with their files in a temporary directory.
@Suite struct NixOSDataScriptTests {
  /// The node has only `db.service`, and no restore task is running.
  private static let setup = """
    data_hold=$PWD/hold data_record=$PWD/restores state=$PWD/state staged_secrets=$PWD/secrets
    is_loaded() { [ "$1" = db.service ]; }
    end_restore_task() { :; }
    end_delays() { :; }
    systemd-tmpfiles() { :; }
    sync() { :; }
    mkdir empty full && echo data >full/file
    states() { describe_data "$PWD/absent" "$PWD/empty" "$PWD/full" db.service new.service | cut -d ' ' -f 1 | xargs; }

    """

  private func output(of commands: String) throws -> String {
    let directory = try HostFile.makeTemporaryDirectory(prefix: "nixos-data")
    defer { try? HostFile.removeTree(directory) }
    let result = try HostProgram.run(
      ["bash", "-c", NodeShell.nixosScript(), "script", "eval", Self.setup + commands], directory: directory)
    return String(decoding: result.output + result.errors, as: UTF8.self).replacing(directory, with: "")
  }

  @Test func `a node that serves has every directory and database that exists`() throws {
    #expect(try output(of: "states") == "missing present present present missing\n")
  }

  @Test func `a held node has none of its data, although its database runs`() throws {
    #expect(try output(of: "mkdir hold; states") == "missing missing occupied missing missing\n")
  }

  @Test func `a switch without a choice keeps the hold`() throws {
    let commands = "mkdir hold; prepare_switch --require db.service --end-hold -- echo switched; ls -d hold"
    #expect(try output(of: commands) == "hold\nthe data of db.service is not on this node\n")
  }

  @Test func `a restore is never ordered for data in use`() throws {
    let commands =
      #"prepare_switch --restore "$PWD/full" --restore db.service -- begin_restore "$PWD/full"; cat full/file"#
    #expect(try output(of: commands) == "data\n")
  }

  @Test func `a restore counts only once it has left a file`() throws {
    let commands = """
      mkdir hold; prepare_switch --restore "$PWD/empty" -- begin_restore "$PWD/empty"
      finish_restore "$PWD/empty"; touch empty/file; data_state "$PWD/empty"
      finish_restore "$PWD/empty"; data_state "$PWD/empty"
      """
    #expect(try output(of: commands) == "/empty\nmissing\npresent\nthe restore has left no file in /empty\n")
  }

  @Test func `starting empty sets the files of an unfinished restore aside, and no others`() throws {
    let commands = """
      mkdir hold; prepare_switch --restore "$PWD/empty" -- sh -c 'echo half >empty/file'
      prepare_switch --accept "$PWD/empty" --accept "$PWD/full" --end-hold -- ls empty 2>/dev/null
      cat empty.unfinished.*/data/file full/file; describe_hold
      """
    #expect(try output(of: commands) == "half\ndata\n")
  }

  @Test func `a one-way task counts if any later system has run it`() throws {
    let commands = """
      for system in old middle now; do mkdir -p $system/$task_directory; done
      touch middle/$task_directory/app.migrate.one-way middle/$task_directory/app.migrate.inputs
      running_system() { echo now; }
      kept_systems() { printf '%s\\n' 'now 0.3.0 3' 'middle 0.2.0 2' 'old 0.1.0 1'; }
      preview_tasks old; preview_tasks middle
      """
    #expect(try output(of: commands) == "task.one-way app.migrate\n")
  }
}
