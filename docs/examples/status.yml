# .github/workflows/status.yml of a repository with the fleet `shop`; see docs/operating/access.md.
# It has the variable and the secrets of deploy.yml. GitHub mails the failure of a scheduled job to whoever last changed its time.
name: status
on:
  schedule:
    - cron: "17 6 * * *"
  workflow_dispatch:
permissions:
  contents: read
env:
  IMAGEGEN_DEB: ${{ vars.IMAGEGEN_DEB }}

jobs:
  status:
    runs-on: ubuntu-24.04
    environment: production
    steps:
      - uses: actions/checkout@v5
        with: {fetch-depth: 0}
      - run: curl -fsSLo /tmp/imagegen.deb "$IMAGEGEN_DEB" && sudo dpkg -i /tmp/imagegen.deb
      - name: Ask the servers
        env:
          # Without the store's key, it does not compare the servers' secrets with the store.
          IMAGEGEN_STORE_KEY: ${{ secrets.IMAGEGEN_STORE_KEY }}
          DEPLOY_SSH_KEY: ${{ secrets.DEPLOY_SSH_KEY }}
        run: |
          eval "$(ssh-agent -s)"
          trap 'ssh-agent -k' EXIT
          printenv DEPLOY_SSH_KEY | ssh-add -
          imagegen status shop --fail-on warning
