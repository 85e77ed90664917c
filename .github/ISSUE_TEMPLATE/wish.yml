name: Wish
description: Something that Quorate can't do, or makes harder than it should be.
labels: [enhancement]
body:
  - type: textarea
    id: aim
    attributes:
      label: What do you want to do?
      description: What it is for, rather than how it would be built.
    validations:
      required: true
  - type: textarea
    id: today
    attributes:
      label: How do you do it today?
      description: With Quorate, etcd or anything else. Is it one of docs/reference/etcd-differences.md?
