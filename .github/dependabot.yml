version: 2
updates:
  # Go modules get only security updates. New versions of the Azure SDK and golang.org/x need a newer Go
  # than this library supports, and Dependabot cannot skip those. The newest-sdk job tests them instead.
  # Security updates require the repository settings "Dependabot alerts" and "Dependabot security updates".
  # Close a security update that raises the root module's Go version, and give the upgrade in SECURITY.md.
  # One pull request updates all modules, which keeps azcore at the same version in each.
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
