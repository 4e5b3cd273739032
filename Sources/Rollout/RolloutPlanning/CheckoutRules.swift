public import Diagnostics

/// What is said of the checkout that a rollout comes from.
public enum CheckoutRules {
  public static let stale: Rule = Rule(
    "RO071", "stale-checkout",
    finds: "A rollout from a checkout that does not contain the commit that the nodes run.",
    why: "The nodes would lose what was deployed last, such as a fix, or the removal of an admin.",
    example: "imagegen deploy prod --yes", instead: "git pull && imagegen deploy prod --yes",
    ignoreWhen: "The commit was squashed or rebased elsewhere, or is meant to go. Add `--skip ND039`.")

  public static let all: [Rule] = [stale]
}
