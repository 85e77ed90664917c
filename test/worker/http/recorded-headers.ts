/**
 * How etcd 3.7.3 responds to request headers with auth enabled (one member, default flags), as
 * printed by `node test/etcd/headers.ts ETCD_URL --record`. `$T` stands for a root token.
 */
export type HeaderCase = readonly [
  headers: readonly (readonly [string, string])[],
  status: number,
  code: number,
  message: string,
]

// Omitted cases: a header value that contains ", ", which the platform cannot distinguish from two
// headers (etcd returns 401), and the names `Grpc-Metadata-` and `Grpc-Metadata-Connection`, which
// break the gRPC client inside etcd's gateway (500).
export const HEADERS: readonly HeaderCase[] = [
  [[], 400, 3, 'etcdserver: user name is empty'],
  [[['Authorization', '$T']], 200, 0, ''],
  [[['Authorization', 'Bearer $T']], 200, 0, ''],
  [[['authorization', 'bearer $T']], 401, 16, 'etcdserver: invalid auth token'],
  [[['Authorization', 'Bearer  $T']], 401, 16, 'etcdserver: invalid auth token'],
  [[['Authorization', 'Bearer Bearer $T']], 401, 16, 'etcdserver: invalid auth token'],
  [[['Authorization', '']], 401, 16, 'etcdserver: invalid auth token'],
  [[['Authorization', 'Bearer ']], 401, 16, 'etcdserver: invalid auth token'],
  [[['Authorization', 'Bearer']], 401, 16, 'etcdserver: invalid auth token'],
  [[['Authorization', 'nonsense']], 401, 16, 'etcdserver: invalid auth token'],
  [[['Authorization', 'Basic cm9vdDpw']], 401, 16, 'etcdserver: invalid auth token'],
  [
    [
      ['Authorization', '$T'],
      ['Authorization', 'nonsense'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', 'nonsense'],
      ['Authorization', '$T'],
    ],
    401,
    16,
    'etcdserver: invalid auth token',
  ],
  [
    [
      ['Authorization', ''],
      ['Authorization', '$T'],
    ],
    401,
    16,
    'etcdserver: invalid auth token',
  ],
  [[['Grpc-Metadata-Authorization', '$T']], 200, 0, ''],
  [[['Grpc-Metadata-Authorization', 'Bearer $T']], 200, 0, ''],
  [[['grpc-metadata-authorization', '$T']], 200, 0, ''],
  [[['Grpc-Metadata-Authorization', '']], 401, 16, 'etcdserver: invalid auth token'],
  [[['Grpc-Metadata-Token', '$T']], 200, 0, ''],
  [[['Grpc-Metadata-Token', 'Bearer $T']], 200, 0, ''],
  [[['GRPC-METADATA-TOKEN', '$T']], 200, 0, ''],
  [[['Grpc-Metadata-Token', '']], 401, 16, 'etcdserver: invalid auth token'],
  [[['Grpc-Metadata-Token', 'nonsense']], 401, 16, 'etcdserver: invalid auth token'],
  [
    [
      ['Grpc-Metadata-Token', '$T'],
      ['Authorization', 'nonsense'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Grpc-Metadata-Token', 'nonsense'],
      ['Authorization', '$T'],
    ],
    401,
    16,
    'etcdserver: invalid auth token',
  ],
  [
    [
      ['Grpc-Metadata-Token', ''],
      ['Authorization', '$T'],
    ],
    401,
    16,
    'etcdserver: invalid auth token',
  ],
  [
    [
      ['Grpc-Metadata-Token', '$T'],
      ['Grpc-Metadata-Token', 'x'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Grpc-Metadata-Token', 'x'],
      ['Grpc-Metadata-Token', '$T'],
    ],
    401,
    16,
    'etcdserver: invalid auth token',
  ],
  [
    [
      ['Grpc-Metadata-Token', '$Té'],
      ['Authorization', '$T'],
    ],
    200,
    0,
    '',
  ],
  [[['Grpc-Metadata-Token', 'é']], 400, 3, 'etcdserver: user name is empty'],
  [
    [['Authorization', '$Té']],
    500,
    13,
    'header key "authorization" contains value with non-printable ASCII characters',
  ],
  [[['Grpc-Metadata-Authorization', '$Té']], 400, 3, 'etcdserver: user name is empty'],
  [[['Token', '$T']], 400, 3, 'etcdserver: user name is empty'],
  [[['Grpcgateway-Authorization', '$T']], 400, 3, 'etcdserver: user name is empty'],
  [[['Grpc-Metadata-Grpcgateway-Authorization', '$T']], 400, 3, 'etcdserver: user name is empty'],
  [[['Grpc-Metadata-Grpc-Metadata-Token', '$T']], 400, 3, 'etcdserver: user name is empty'],
  [[['Grpc_Metadata_Token', '$T']], 400, 3, 'etcdserver: user name is empty'],
  [[['Proxy-Authorization', '$T']], 400, 3, 'etcdserver: user name is empty'],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-X-Bin', 'YQ=='],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-X-Bin', 'YQ'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-X-Bin', 'YQ='],
    ],
    400,
    3,
    'invalid binary header Grpc-Metadata-X-Bin: illegal base64 data at input byte 2',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-X-Bin', '!!!'],
    ],
    400,
    3,
    'invalid binary header Grpc-Metadata-X-Bin: illegal base64 data at input byte 0',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-X-Bin', '!!!!'],
    ],
    400,
    3,
    'invalid binary header Grpc-Metadata-X-Bin: illegal base64 data at input byte 0',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-X-Bin', ''],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-X-Bin', 'Y'],
    ],
    400,
    3,
    'invalid binary header Grpc-Metadata-X-Bin: illegal base64 data at input byte 0',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-X-Bin', 'YR=='],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-X-Bin', 'YWI'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-X-Bin', 'Y-_-'],
    ],
    400,
    3,
    'invalid binary header Grpc-Metadata-X-Bin: illegal base64 data at input byte 1',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-X-Bin', 'YQ==YQ=='],
    ],
    400,
    3,
    'invalid binary header Grpc-Metadata-X-Bin: illegal base64 data at input byte 4',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-X-Bin', '===='],
    ],
    400,
    3,
    'invalid binary header Grpc-Metadata-X-Bin: illegal base64 data at input byte 0',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-X-Bin', 'Y==='],
    ],
    400,
    3,
    'invalid binary header Grpc-Metadata-X-Bin: illegal base64 data at input byte 1',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-X-Bin', 'YWJj YWJj'],
    ],
    400,
    3,
    'invalid binary header Grpc-Metadata-X-Bin: illegal base64 data at input byte 4',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-X-Bin', 'YQ=='],
      ['Grpc-Metadata-X-Bin', '!'],
    ],
    400,
    3,
    'invalid binary header Grpc-Metadata-X-Bin: illegal base64 data at input byte 0',
  ],
  [
    [
      ['Authorization', '$T'],
      ['grpc-metadata-x-bin', '!'],
    ],
    400,
    3,
    'invalid binary header Grpc-Metadata-X-Bin: illegal base64 data at input byte 0',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-Bin', '!'],
    ],
    400,
    3,
    'invalid binary header Grpc-Metadata-Bin: illegal base64 data at input byte 0',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-Bin', 'YQ'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-xbin', '!'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['X-Bin', '!'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-X-BIN', '!'],
    ],
    400,
    3,
    'invalid binary header Grpc-Metadata-X-Bin: illegal base64 data at input byte 0',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-X-Bin-Y', '!'],
    ],
    200,
    0,
    '',
  ],
  [
    [['Grpc-Metadata-Token-Bin', '!']],
    400,
    3,
    'invalid binary header Grpc-Metadata-Token-Bin: illegal base64 data at input byte 0',
  ],
  [
    [['Grpc-Metadata-X-Bin', '!']],
    400,
    3,
    'invalid binary header Grpc-Metadata-X-Bin: illegal base64 data at input byte 0',
  ],
  [
    [
      ['Grpc-Timeout', 'x'],
      ['Grpc-Metadata-X-Bin', '!'],
    ],
    400,
    3,
    'invalid grpc-timeout: x',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-X', 'é'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-X-Bin', 'é'],
    ],
    400,
    3,
    'invalid binary header Grpc-Metadata-X-Bin: illegal base64 data at input byte 0',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-Content-Type', 'text/html'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-Host', 'h'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-Te', 'h'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-Grpc-Timeout', '1n'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-User-Agent', 'x'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-Grpc-Encoding', 'x'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-Content-Length', 'x'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-Transfer-Encoding', 'x'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-Upgrade', 'x'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-Keep-Alive', 'x'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-Proxy-Connection', 'x'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-Hasleader', 'true'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Metadata-Hasleader', 'false'],
      ['Grpc-Metadata-Hasleader', 'true'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Timeout', '9223372036854775808n'],
    ],
    400,
    3,
    'invalid grpc-timeout: 9223372036854775808n',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Timeout', '9223372036854775807n'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Timeout', '9223372036854775807H'],
    ],
    504,
    4,
    'context deadline exceeded',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Timeout', '-1S'],
    ],
    504,
    4,
    'context deadline exceeded',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Timeout', '+5S'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Timeout', '5S'],
      ['Grpc-Timeout', 'x'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Timeout', 'x'],
      ['Grpc-Timeout', '5S'],
    ],
    400,
    3,
    'invalid grpc-timeout: x',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Timeout', ''],
      ['Grpc-Timeout', 'x'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Timeout', 'S'],
    ],
    400,
    3,
    'invalid grpc-timeout: S',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Timeout', '0S'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Timeout', '5s'],
    ],
    400,
    3,
    'invalid grpc-timeout: 5s',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Timeout', '1_0S'],
    ],
    400,
    3,
    'invalid grpc-timeout: 1_0S',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Timeout', '+S'],
    ],
    400,
    3,
    'invalid grpc-timeout: +S',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Timeout', '5 S'],
    ],
    400,
    3,
    'invalid grpc-timeout: 5 S',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Timeout', '0005S'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Timeout', '00000000000000000000005S'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Timeout', '2562047H'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Timeout', '2562048H'],
    ],
    504,
    4,
    'context deadline exceeded',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Timeout', '5124096H'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Grpc-Timeout', '18446744073709551616n'],
    ],
    400,
    3,
    'invalid grpc-timeout: 18446744073709551616n',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Accept', 'é'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['Cookie', 'a=b'],
    ],
    200,
    0,
    '',
  ],
  [
    [
      ['Authorization', '$T'],
      ['User-Agent', 'x'],
    ],
    200,
    0,
    '',
  ],
]
