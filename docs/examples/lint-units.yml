# A workflow of GitHub Actions for a repository with units in units/. Copy it to .github/workflows/, and set the address of
# imagegen's tarball: as the variable IMAGEGEN_PACKAGE of the repository or organisation, or as `package` where another
# workflow calls this one.
name: units
on:
  push:
  pull_request:
  workflow_call:
    inputs:
      package:
        description: address of imagegen-VERSION-linux-x86_64.tar.gz
        type: string
        required: true
permissions:
  contents: read
  security-events: write
jobs:
  lint:
    runs-on: ubuntu-24.04
    env:
      PACKAGE: ${{ inputs.package || vars.IMAGEGEN_PACKAGE }}
    steps:
      - uses: actions/checkout@v5
      - name: install imagegen
        run: |
          curl --fail --location --silent --show-error --output "$RUNNER_TEMP/imagegen.tar.gz" "$PACKAGE"
          tar -xzf "$RUNNER_TEMP/imagegen.tar.gz" --strip-components=1 --one-top-level="$RUNNER_TEMP/imagegen"
          echo "$RUNNER_TEMP/imagegen/bin" >> "$GITHUB_PATH"
      - name: annotate the lines of the change
        run: imagegen lint --format github units
      - name: write findings for code scanning
        if: always()
        run: imagegen lint --format sarif --fail-on error units > units.sarif || test $? -eq 1
      - name: upload them
        if: always()
        uses: github/codeql-action/upload-sarif@v4
        with:
          sarif_file: units.sarif
  review:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    permissions:
      contents: read
      pull-requests: write
    env:
      PACKAGE: ${{ inputs.package || vars.IMAGEGEN_PACKAGE }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - name: install imagegen
        run: |
          curl --fail --location --silent --show-error --output "$RUNNER_TEMP/imagegen.tar.gz" "$PACKAGE"
          tar -xzf "$RUNNER_TEMP/imagegen.tar.gz" --strip-components=1 --one-top-level="$RUNNER_TEMP/imagegen"
          echo "$RUNNER_TEMP/imagegen/bin" >> "$GITHUB_PATH"
      - name: say what the change does
        run: imagegen review "origin/$GITHUB_BASE_REF" HEAD --format markdown --fail-on error > "$RUNNER_TEMP/review.md"
      - name: show it in the summary
        if: always()
        run: cat "$RUNNER_TEMP/review.md" >> "$GITHUB_STEP_SUMMARY"
      # The token of a fork's pull request cannot comment.
      - name: post it as a comment
        if: always() && github.event.pull_request.head.repo.full_name == github.repository
        env:
          GH_TOKEN: ${{ github.token }}
          NUMBER: ${{ github.event.pull_request.number }}
        run: test ! -s "$RUNNER_TEMP/review.md" || gh pr comment "$NUMBER" --body-file "$RUNNER_TEMP/review.md"
