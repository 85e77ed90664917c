import { env } from 'cloudflare:workers'
import { connect } from '@quorate/client'
import { createApp } from './app.ts'

export default createApp(connect(env.QUORATE), 'http://127.0.0.1:2379/ui')
