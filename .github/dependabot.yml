version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      libraries:
        update-types: [minor, patch]
        # A new model can change the CRDs and the members' Pods, so it gets its own pull request.
        exclude-patterns: ["io.fabric8:*", "io.javaoperatorsdk:*"]
      kubernetes:
        patterns: ["io.fabric8:*", "io.javaoperatorsdk:*"]
  - package-ecosystem: npm
    directory: /cli/console
    schedule:
      interval: weekly
    groups:
      console-tools:
        update-types: [minor, patch]
    # These follow the WebJars in cli/console/pom.xml, which the console ships.
    ignore:
      - dependency-name: vue
      - dependency-name: uplot
  - package-ecosystem: npm
    directory: /dist/site
    schedule:
      interval: weekly
  - package-ecosystem: pip
    directory: /dist/site
    schedule:
      interval: weekly
  - package-ecosystem: gomod
    directory: /e2e/src/test/porcupine
    schedule:
      interval: weekly
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
