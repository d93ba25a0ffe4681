# The configuration of Zensical, in the format of MkDocs. collect.py completes it and writes it to build/.
site_name: ringctl and tempod
docs_dir: manual
site_dir: site
theme:
  font: false # the site loads nothing from other hosts
  icon: {logo: material/chart-donut}
  features: [content.code.copy, navigation.footer, navigation.prune, navigation.tabs, search.highlight]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      toggle: {icon: material/weather-night, name: Use the dark theme}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      toggle: {icon: material/weather-sunny, name: Use the light theme}
markdown_extensions: [pymdownx.highlight, pymdownx.superfences, tables, toc: {permalink: true}]
# An entry with a star stands for the matching pages that are not listed elsewhere.
nav:
  - Start:
      - README.md
      - What they are: project/README.md
      - recipes/install.md
      - tutorials/demo.md
      - tutorials/your-cluster.md
      - tutorials/loki-mimir.md
      - tutorials/tempod.md
      - tutorials/*
      - recipes/practice.md
  - Recipes:
      - recipes/troubleshooting.md
      - recipes/power-cut.md
      - operations.md
      - Operate rings:
          - recipes/ringctl.md
          - recipes/dashboard.md
          - recipes/forget.md
          - recipes/partitions.md
          - recipes/scale.md
          - recipes/replication-factor.md
          - recipes/hot-ingester.md
          - recipes/guard.md
          - recipes/scripts.md
          - recipes/go.md
      - Use traces: [recipes/connect.md, recipes/traces.md, recipes/find-a-cause.md, recipes/metrics-generator.md]
      - Operate tempod: [recipes/production.md, recipes/*]
      - Deploy: [project/deploy/*]
  - Configuration: [configuration.md, configuration/*]
  - Explanations: [explanations/concepts.md, explanations/*]
  - Commands: [commands/ringctl.md, commands/*]
  - Reference:
      - glossary.md
      - reference/*
      - Doctor findings: [doctor/README.md, doctor/*]
      - project/CHANGELOG.md
      - project/SECURITY.md
  # The search finds only the first page of this part, so that the other pages never outrank the manual.
  - For developers:
      - development/README.md
      - architecture.md
      - project/CONTRIBUTING.md
      - robustness.md
      - project/bench/RESULTS.md
      - thresholds.md
      - development/*
      - dependencies.md
      - Decisions: [decisions/*]
      - Formats: [formats/*]
