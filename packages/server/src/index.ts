/** `@quorate/server`: runs Quorate in workerd, as a local cluster or as one self-hosted member. */
export { FAULTS_SOCKET } from './cluster/processes.ts'
export { startCluster } from './cluster/start.ts'
export { clusterCommand, clusterOptions, memberCommand } from './commands.ts'
export { runMember } from './member/run.ts'
