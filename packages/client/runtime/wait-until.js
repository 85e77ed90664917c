/** Outside Workers, a promise keeps running after the request that created it. */
export function waitUntil() {}
