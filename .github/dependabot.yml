version: 2
updates:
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
    groups:
      go:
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
