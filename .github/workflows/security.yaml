# Looks for known vulnerabilities every day, and proposes each new version of Go.
# The settings of the repository must allow GitHub Actions to create pull requests.
name: security
on:
  schedule:
    - cron: "17 5 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  vulnerabilities:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with: {go-version-file: .github/go-version, check-latest: true}
      - run: make vulnerabilities
  go:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions: {contents: write, pull-requests: write, actions: write}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with: {go-version: stable}
      - name: propose the current version of Go
        env:
          GH_TOKEN: ${{ secrets.GITHUB_TOKEN }}
        run: |
          version=$(go env GOVERSION | sed -E 's/^go([0-9]+\.[0-9]+).*/\1/')
          branch=go-$version
          if grep -Fx "$version" .github/go-version || git ls-remote --exit-code origin "refs/heads/$branch"; then
            exit 0
          fi
          echo "$version" >.github/go-version
          git -c user.name='github-actions[bot]' -c user.email='github-actions[bot]@users.noreply.github.com' \
            commit --all -m "ci: build with Go $version" -m "Only the two latest versions of Go get security fixes."
          git push origin "HEAD:refs/heads/$branch"
          gh pr create --head "$branch" --title "ci: build with Go $version" \
            --body "Only the two latest versions of Go get security fixes."
          gh workflow run test.yaml --ref "$branch" # a pull request from a workflow starts no checks by itself
