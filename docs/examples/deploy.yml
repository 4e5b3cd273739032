# .github/workflows/deploy.yml of a repository with the fleet `shop`; see docs/operating/access.md.
# The variable IMAGEGEN_DEB is the URL of the package that scripts/package writes.
name: deploy
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
env:
  IMAGEGEN_DEB: ${{ vars.IMAGEGEN_DEB }}

jobs:
  check:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v5
      - run: curl -fsSLo /tmp/imagegen.deb "$IMAGEGEN_DEB" && sudo dpkg -i /tmp/imagegen.deb
      - run: imagegen check
      - run: imagegen secrets shop --check
      - run: imagegen build shop

  deploy:
    if: github.event_name == 'push'
    needs: check
    runs-on: ubuntu-24.04
    # Keep both secrets in this environment, and allow it for main alone.
    environment: production
    concurrency:
      group: deploy-shop
      cancel-in-progress: false
    steps:
      - uses: actions/checkout@v5
        # The history shows that this commit contains the deployed one, and the tags name the release.
        with: {fetch-depth: 0}
      - run: curl -fsSLo /tmp/imagegen.deb "$IMAGEGEN_DEB" && sudo dpkg -i /tmp/imagegen.deb
      - name: Deploy
        env:
          IMAGEGEN_STORE_KEY: ${{ secrets.IMAGEGEN_STORE_KEY }}
          DEPLOY_SSH_KEY: ${{ secrets.DEPLOY_SSH_KEY }}
        run: |
          eval "$(ssh-agent -s)"
          trap 'ssh-agent -k' EXIT
          printenv DEPLOY_SSH_KEY | ssh-add -
          imagegen deploy shop --yes
