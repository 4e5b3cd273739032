# For pre-commit: `repo: URL of this repository`, `rev: …`, `hooks: [{id: imagegen-lint}]`.
# It takes the imagegen on PATH, or else compiles one; docs/lint/ci-and-editors.md has a repository that needs no compiler.
# Settings come from .imagegen.yaml, as they do for people. Without `verbose`, pre-commit hides the warnings of a hook that passes.
# The hooks get every staged file and link, and skip those that `imagegen lint .` would not read. A name with a leading dash
# would be taken for an option. Without `always_run`, pre-commit skips a commit that only deletes files.
- id: imagegen-lint
  name: systemd units
  description: Finds what is wrong with systemd units.
  entry: scripts/pre-commit-hook lint --within . --pre-commit
  language: script
  types: []
  exclude: ^-[^.]
  always_run: true
  require_serial: true
  verbose: true
- id: imagegen-lint-fix
  name: systemd units, with safe fixes
  description: Finds what is wrong with systemd units and mends what can be mended safely.
  entry: scripts/pre-commit-hook lint --within . --pre-commit --fix
  language: script
  types: []
  exclude: ^-[^.]
  always_run: true
  require_serial: true
  verbose: true
