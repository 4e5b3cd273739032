public import Diagnostics

/// What is said of the program of `rollout.after`.
public enum HookRules {
  /// A hook that cannot run.
  public static let unusable = Rule(
    "RO090", "hook-not-executable",
    finds: "A `rollout.after` that is not an executable file.",
    why: "The operator would learn only after the rollout that its result reaches nobody.",
    example: "rollout: {after: notify-send}  # a path from fleet.yaml; PATH is not searched",
    instead: "rollout: {after: ./notify}  # after chmod +x notify")

  /// A hook that has not done its work.
  public static let failed = Rule(
    "RO091", "hook-failed", .warning,
    finds: "A program of `rollout.after` that fails, or does not end within a minute.",
    why: "The hook may not have passed the result on. The rollout and its exit status stay as they are.",
    example: "curl --data-binary @- https://chat.example.org/hook  # which may wait for ever",
    instead: "curl --max-time 10 --retry 3 --data-binary @- https://chat.example.org/hook")

  /// All of them, in order of code.
  public static let all = [unusable, failed]
}
