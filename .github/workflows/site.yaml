# Publishes the manual on GitHub Pages. In the settings of the repository, the source of Pages must be "GitHub Actions".
name: site
on:
  release:
    types: [published]
  workflow_dispatch:
permissions:
  contents: read
concurrency: site
jobs:
  publish:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    permissions: {contents: read, pages: write, id-token: write}
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with: {go-version-file: .github/go-version, check-latest: true}
      - run: make site
      - uses: actions/upload-pages-artifact@v3
        with: {path: build/site}
      - id: deploy
        uses: actions/deploy-pages@v4
