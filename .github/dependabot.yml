# Proposes updates of modules and of actions. The workflow "security" proposes new versions of Go.
version: 2
updates:
  - package-ecosystem: gomod
    directories: [/, /.ci/check, /deploy/*, /interop, /interop/*]
    schedule: {interval: weekly}
    allow:
      - dependency-type: all # advisories often concern indirect modules, such as golang.org/x/net
    groups:
      modules: # one pull request, because the module in interop must have the versions of the main module
        patterns: ["*"]
  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: monthly}
    groups:
      actions:
        patterns: ["*"]
