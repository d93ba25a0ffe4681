version: 2
project_name: ringctl
before:
  hooks:
    - make generated
builds:
  - id: ringctl
    main: ./cmd/ringctl
    binary: ringctl
    hooks:
      post: build/generated/image -layout dist/images -name ringctl -version {{ .Version }} -os {{ .Os }} -arch {{ .Arch }} {{ .Path }}
    env: [CGO_ENABLED=0]
    flags: [-trimpath]
    mod_timestamp: "{{ .CommitTimestamp }}"
    ldflags: ["-s -w -buildid= -X github.com/ringctl/ringctl/cmd/ringctl/command.version={{ .Version }} -X github.com/ringctl/ringctl/cmd/ringctl/command.revision={{ .FullCommit }}"]
    goos: [linux, darwin, windows]
    goarch: [amd64, arm64]
  - id: tempod
    main: ./cmd/tempod
    binary: tempod
    hooks:
      post: build/generated/image -layout dist/images -name tempod -version {{ .Version }} -os {{ .Os }} -arch {{ .Arch }} {{ .Path }}
    env: [CGO_ENABLED=0]
    flags: [-trimpath]
    mod_timestamp: "{{ .CommitTimestamp }}"
    ldflags: ["-s -w -buildid= -X github.com/ringctl/ringctl/engine.Version={{ .Version }} -X github.com/ringctl/ringctl/engine.Revision={{ .FullCommit }} -X github.com/ringctl/ringctl/engine.BuildDate={{ .CommitDate }}"]
    goos: [linux, darwin, windows]
    goarch: [amd64, arm64]
archives:
  - id: default
    ids: [ringctl, tempod]
    name_template: "ringctl_{{ .Version }}_{{ .Os }}_{{ .Arch }}"
    format_overrides:
      - goos: windows
        formats: [zip]
    files:
      - LICENSE
      - README.md
      - CHANGELOG.md
      - src: build/generated/THIRD_PARTY_NOTICES
        strip_parent: true
      - src: build/generated/man/*
        dst: man
      - src: build/generated/completions/*
        dst: completions
checksum:
  name_template: checksums.txt
signs: # with the key of the release workflow
  - artifacts: checksum
    args: ["--batch", "--local-user", "{{ .Env.RELEASE_KEY }}", "--output", "${signature}", "--detach-sign", "${artifact}"]
sboms:
  - artifacts: binary
    cmd: syft
    args: ["$artifact", "--output", "cyclonedx-json=$document"]
    env: [SYFT_CHECK_FOR_APP_UPDATE=false]
    documents: ["{{ .ArtifactName }}_{{ .Version }}_{{ .Os }}_{{ .Arch }}.cdx.json"]
nfpms:
  - id: packages
    ids: [ringctl, tempod]
    package_name: ringctl
    vendor: ringctl
    homepage: https://github.com/ringctl/ringctl
    maintainer: ringctl maintainers <maintainers@ringctl.dev>
    description: Ring operations CLI and dashboard, and the distributed trace engine whose rings it operates
    license: Apache-2.0
    formats: [deb, rpm]
    scripts:
      postinstall: deploy/systemd/postinstall.sh
      preremove: deploy/systemd/preremove.sh
    contents:
      - src: deploy/systemd/tempod.service
        dst: /usr/lib/systemd/system/tempod.service
      - src: deploy/systemd/sysusers.conf
        dst: /usr/lib/sysusers.d/ringctl-tempod.conf
      - src: deploy/systemd/tempod.yaml
        dst: /etc/tempod/tempod.yaml
        type: config|noreplace
        file_info: {mode: 0640}
      - src: build/generated/man/*.1
        dst: /usr/share/man/man1/
      - src: build/generated/completions/ringctl.bash
        dst: /usr/share/bash-completion/completions/ringctl
      - src: build/generated/completions/_ringctl
        dst: /usr/share/zsh/site-functions/_ringctl
      - src: build/generated/completions/ringctl.fish
        dst: /usr/share/fish/vendor_completions.d/ringctl.fish
      - src: build/generated/THIRD_PARTY_NOTICES
        dst: /usr/share/doc/ringctl/THIRD_PARTY_NOTICES
release: # the workflow publishes the draft when everything else is in place
  draft: true
  replace_existing_draft: true
  prerelease: auto
snapshot:
  version_template: "{{ incpatch .Version }}-snapshot"
changelog:
  disable: true
