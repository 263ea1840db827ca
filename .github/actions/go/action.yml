name: Set up Go
description: Installs Go and restores the job's module, build and tool caches.
inputs:
  version:
    description: The Go version, in the format of actions/setup-go
    default: "1.27"
  cache:
    description: A name for the job's cache. Jobs compile different things, so each needs its own.
    required: true
runs:
  using: composite
  steps:
    - id: go
      uses: actions/setup-go@v7
      with:
        go-version: ${{ inputs.version }}
        check-latest: true
        cache: false
    - uses: actions/cache@v6
      with:
        path: |
          ~/go/pkg/mod
          ~/.cache/go-build
          ~/Library/Caches/go-build
          ~/AppData/Local/go-build
          ~/.cache/tidbprivatelink-ci
        key: ${{ inputs.cache }}-${{ runner.os }}-${{ steps.go.outputs.go-version }}-${{ hashFiles('**/go.sum', '.ci/*') }}
        restore-keys: ${{ inputs.cache }}-${{ runner.os }}-${{ steps.go.outputs.go-version }}-
