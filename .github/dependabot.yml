# The Go modules in interop/ are left out: they pin the etcd versions that the tests compare with.
version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    versioning-strategy: increase
    groups:
      aws-sdk:
        patterns: ['@aws-sdk/*', '@smithy/*']
      azure-sdk:
        patterns: ['@azure/*', '@typespec/*']
    ignore:
      # The types are those of the oldest supported Node.
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
  - package-ecosystem: docker
    directory: /packaging
    schedule:
      interval: monthly
    ignore:
      # A new major version of Node is not an LTS release at first.
      - dependency-name: node
        update-types: ['version-update:semver-major']
