version: 2
updates:
  # Go modules get only security updates. The newest-sdk job tests new versions of the Azure SDK.
  # Security updates require the repository settings "Dependabot alerts" and "Dependabot security updates".
  # One pull request updates all modules, which keeps azcore at the same version in each.
  # YAML stays at v3, because v4 rejects stored files. The k8s.io modules follow controller-runtime,
  # which supports one minor version of them.
  - package-ecosystem: gomod
    directories:
      - /
      - /examples/*
      - /internal/compat
      - /internal/compat/temporal
      - /internal/test
      - /simulator/sqlbackend
      - /temporal
    schedule:
      interval: weekly
    open-pull-requests-limit: 0 # does not apply to security updates
    groups:
      go:
        applies-to: security-updates
        patterns: ["*"]
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/go]
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
  - package-ecosystem: docker
    directory: /
    schedule:
      interval: monthly
