import { MAX_ROUTING_CACHE_ENTRIES } from '../../limits.ts'

/**
 * Adds an entry to a cache, clearing the cache first if it is full. The size must be bounded,
 * because clients control the keys.
 */
export function remember<V>(map: Map<string, V>, key: string, value: V): void {
  if (map.size >= MAX_ROUTING_CACHE_ENTRIES && !map.has(key)) map.clear()
  map.set(key, value)
}
