import Testing

/// What `logs`, `ssh`, `exec` and `run` refuse before they contact a node. Tests/Rollout/Lab has the rest.
@Suite struct DailyArgumentTests {
  @Test func `a wrong command line is refused with its cause`() throws {
    try Workplace.with { place in
      for (line, status, text) in [
        ("logs", 2, "has several fleets"), ("logs plasmacloud -n many", 2, "--lines needs a number"),
        ("logs plasmacloud --since 10", 2, "--since needs a time"),
        ("logs chainfir", 1, "did you mean chainfire?"), ("logs chainfire nobody", 1, "no node named nobody"),
        ("logs nothing --fleet plasmacloud", 1, "has no service nothing"),
        ("logs chainfire node01 --all", 2, "--all cannot be combined"), ("ssh", 2, "NODE is missing"),
        ("ssh plasmacloud", 1, "is a fleet, not a node"), ("ssh homer ", 2, "the command is empty"),
        ("ssh homer ls -l", 2, "no option `-l`"), ("run -c true", 2, "run needs a node, a fleet or --all"),
        ("run  -c true", 2, "not a valid node name"), ("run homer, -c true", 2, "not a valid node name"),
        ("run --all", 2, "either a task or --command"),
        ("run homer users -c true", 2, "every operand is a node"),
        ("run unibus nothing", 1, "has no task named nothing"),
        ("exec iam ls", 2, "needs a command after `--`"), ("exec -- iam ls", 2, "needs a service"),
        ("exec iam node01 node02 -- ls", 2, "at most one node"), ("exec iam -- ", 2, "the command is empty"),
        ("exec iam  -- ls", 2, "not a valid node name"),
        ("exec nothing -- ls", 1, "no node has a service nothing"),
        ("exec iam homer -- ls", 1, "homer has no service iam"),
        ("exec iam@one node01 -- ls", 1, "no instance `one`"),
      ] as [(String, Int32, String)] {
        let outcome = try place.run(
          line.split(separator: " ", omittingEmptySubsequences: false).map(String.init))
        #expect(outcome.status == status && outcome.errors.contains(text), "\(line): \(outcome)")
      }
    }
  }
}
