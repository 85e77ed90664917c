name: Bug report
description: Quorate behaves differently from its documentation or from etcd.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: >-
        Do not report security vulnerabilities here. Follow the instructions in SECURITY.md instead.
  - type: textarea
    id: happened
    attributes:
      label: What happened, and what did you expect?
      description: Include the requests and responses. If etcd behaves differently, describe how.
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: Steps to reproduce
      description: >-
        If possible, start from an empty cluster (npm start). A simulator or fuzzer seed also works.
      render: sh
    validations:
      required: true
  - type: dropdown
    id: where
    attributes:
      label: Where does the cluster run?
      options:
        - Locally (npm start, quorate dev)
        - Deployed on Cloudflare
        - In a test
    validations:
      required: true
  - type: textarea
    id: logs
    attributes:
      label: Version and logs
      description: >-
        Paste the output of /version (or the commit) and the relevant log lines. You can find them
        by the response's Quorate-Trace-Id header. Logs contain no passwords or values, but they
        may contain key names and user names.
      render: text
