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

# decisions/README.md lists them.
not_in_nav: /decisions/*.md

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
      - machines/remote-boot-server.md
      - machines/delivery.md
      - machines/install-debian.md
      - machines/nixos.md
      - machines/nixos-own-flake.md
  - Apps:
      - apps/recipes.md
      - apps/your-repository.md
      - apps/programs.md
      - apps/outages.md
      - apps/containers.md
      - apps/data-and-jobs.md
      - apps/https.md
      - apps/backups.md
      - apps/packages.md
      - apps/repositories.md
      - apps/from-ansible.md
  - Operating:
      - operating/deploy.md
      - operating/secrets.md
      - operating/teams.md
      - operating/staging.md
      - operating/access.md
      - operating/clusters.md
      - operating/changes.md
      - operating/leaving.md
      - operating/certificates.md
      - operating/lab.md
      - operating/troubleshooting.md
  - Lint:
      - lint/linting.md
      - lint/ci-and-editors.md
      - lint/graphs.md
  - Reference:
      - Commands: reference/commands.md
      - reference/profile-keys.md
      - reference/profile-language.md
      - reference/import.md
      - reference/units.md
      - reference/sandboxes.md
      - reference/output.md
      - reference/promises.md
      - reference/secret-store.md
      - reference/installer.md
      - reference/power.md
      - reference/lint-rules.md
      - Other rules: reference/rules.md
      - Rules on the node: reference/node-rules.md
      - reference/support.md
      - reference/measurements.md
      - Machines in detail:
          - reference/machines/network-boot.md
          - reference/machines/rack.md
          - reference/machines/wiping.md
          - reference/machines/debian.md
          - reference/machines/disks.md
          - reference/machines/nixos-installation.md
          - reference/machines/nixos-system.md
          - reference/machines/nixos-tests.md
          - reference/machines/nixos-updates.md
          - reference/machines/own-flake.md
      - Rollouts in detail:
          - reference/rollouts/course.md
          - reference/rollouts/restarts.md
          - reference/rollouts/releases.md
          - reference/rollouts/sources.md
          - reference/rollouts/files.md
          - reference/rollouts/tasks.md
          - reference/rollouts/data.md
          - reference/rollouts/containers.md
          - reference/rollouts/packages.md
          - reference/rollouts/connections.md
          - reference/rollouts/logins.md
          - reference/rollouts/nixos.md
  - Development:
      - development.md
      - testing.md
      - architecture.md
      - decisions/README.md
