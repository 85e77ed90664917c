/** The logo: a Q whose ring is three members, two of which form a quorum. */
export function Logo() {
  return (
    <svg class="logo" viewBox="0 0 32 32" aria-hidden="true">
      <rect width="32" height="32" rx="8" fill="#4f46e5" />
      <g fill="none" stroke="#fff" stroke-width="3.2" stroke-linecap="round">
        <path d="M10.1 10.3a7.6 7.6 0 0 1 10.8 0" opacity=".55" />
        <path d="M22.9 13.7a7.6 7.6 0 0 1-5.4 9.3M13.5 23a7.6 7.6 0 0 1-5.4-9.3M18.5 18.7l5.7 5.7" />
      </g>
    </svg>
  )
}
