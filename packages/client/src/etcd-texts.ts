/**
 * Recognizes etcd's errors by their text, because etcd sends no reason. Neither does Quorate in the
 * `cancel_reason` of a watch, which is a field of etcd's. These texts are part of etcd's API.
 * Quorate's own texts may change and must not be listed here.
 */

/** A part of etcd's text, by reason. Only errors that this client handles are listed. */
export const ETCD_TEXTS = {
  authNotEnabled: 'authentication is not enabled',
  authOldRevision: 'revision of auth store is old',
  invalidAuthToken: 'invalid auth token',
  tooManyRequests: 'etcdserver: too many requests',
  userEmpty: 'user name is empty',
}

export function reasonOfEtcdText(message: string): string | undefined {
  return Object.entries(ETCD_TEXTS).find(([, text]) => message.includes(text))?.[0]
}
