# For pre-commit: `repo: URL of this repository`, `rev: …`, `hooks: [{id: imagegen-lint}]`.
# It takes the imagegen on PATH, or else compiles one; docs/lint/ci-and-editors.md has a repository that needs no compiler.
# Settings come from .imagegen.yaml, as they do for people. Without `verbose`, pre-commit hides the warnings of a hook that passes.
- id: imagegen-lint
  name: systemd units
  description: Finds what is wrong with systemd units.
  entry: scripts/pre-commit-hook lint --within .
  language: script
  files: '\.(service|socket|target|mount|automount|swap|timer|path|slice)(\.d/[^/]+\.conf)?(\.(in|j2|erb|template|tmpl|tpl))?$|\.(container|pod|kube|volume|network|netdev|link)(\.d/[^/]+\.conf)?(\.(in|j2))?$|(tmpfiles|sysusers)(\.d/[^/]+\.conf|\.conf)?(\.in)?$'
  require_serial: true
  verbose: true
- id: imagegen-lint-fix
  name: systemd units, with safe fixes
  description: Finds what is wrong with systemd units and mends what can be mended safely.
  entry: scripts/pre-commit-hook lint --within . --fix
  language: script
  files: '\.(service|socket|target|mount|automount|swap|timer|path|slice)(\.d/[^/]+\.conf)?(\.(in|j2|erb|template|tmpl|tpl))?$|\.(container|pod|kube|volume|network|netdev|link)(\.d/[^/]+\.conf)?(\.(in|j2))?$|(tmpfiles|sysusers)(\.d/[^/]+\.conf|\.conf)?(\.in)?$'
  require_serial: true
  verbose: true
