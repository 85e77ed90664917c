name: Feature request
description: Suggest a new feature or an improvement.
labels: [enhancement]
body:
  - type: textarea
    id: aim
    attributes:
      label: What do you want to do?
      description: Describe your use case rather than an implementation.
    validations:
      required: true
  - type: textarea
    id: today
    attributes:
      label: How do you do it today?
      description: Describe any workaround, and mention if docs/reference/etcd-differences.md lists the gap.
