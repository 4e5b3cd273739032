# The manual as a site. scripts/checks/site builds it.
site_name: imagegen
site_description: imagegen turns a short YAML profile into everything a Linux server needs to boot and run.
docs_dir: docs
site_dir: .build/site

theme:
  name: material
  # The reader's own fonts: the theme's would come from another host.
  font: false
  icon:
    logo: material/server
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: blue grey
      accent: indigo
      toggle: {icon: material/weather-night, name: Switch to dark colours}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: blue grey
      accent: light blue
      toggle: {icon: material/weather-sunny, name: Switch to light colours}
  features:
    - content.code.copy
    - navigation.footer
    - navigation.sections
    - search.highlight
extra_css: [site.css]

plugins:
  # Also splits at brackets, so that a search for RO003 finds error[RO003].
  - search: {separator: '[\s\-,:;=\[\]()`"/]+'}

# Only what GitHub shows in the same way, so that the pages stay readable as plain Markdown.
markdown_extensions:
  - tables
  - toc: {permalink: true}
  - pymdownx.highlight: {pygments_lang_class: true}
  - pymdownx.superfences

# With --strict, each warning fails the build.
validation:
  nav: {omitted_files: warn, not_found: warn, absolute_links: warn}
  links: {not_found: warn, anchors: warn, absolute_links: warn, unrecognized_links: warn}

nav:
  - Overview: README.md
  - Start:
      - start/install.md
      - start/first-node.md
      - start/first-app.md
      - start/concepts.md
  - Machines:
      - machines/profiles.md
      - machines/networks.md
      - machines/disks.md
      - machines/network-boot.md
      - machines/rack.md
      - machines/install-debian.md
      - machines/nixos.md
      - machines/nixos-data.md
      - machines/nixos-recipes.md
      - machines/nixos-own-flake.md
  - Apps:
      - apps/programs.md
      - apps/packages.md
      - apps/https.md
      - apps/containers.md
      - apps/data-and-jobs.md
      - apps/backups.md
  - Operating:
      - operating/deploy.md
      - operating/diff-and-review.md
      - operating/secrets.md
      - operating/access.md
      - operating/hosts.md
      - operating/clusters.md
      - operating/changes.md
      - operating/lab.md
      - operating/troubleshooting.md
      - operating/upgrading.md
  - Lint:
      - lint/linting.md
      - lint/ci-and-editors.md
      - lint/nixos.md
      - lint/graphs.md
  - Reference:
      - Commands: reference/commands.md
      - reference/profile-keys.md
      - reference/nixos-keys.md
      - reference/output.md
      - reference/units.md
      - reference/sandboxes.md
      - reference/installer.md
      - reference/lint-rules.md
      - Rules on the node: reference/node-rules.md
      - Other rules: reference/rules.md
      - reference/support.md
      - reference/measurements.md
  - Development:
      - development.md
      - testing.md
      - architecture.md
      - decisions.md
