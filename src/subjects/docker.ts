/** For commands that meet Docker on a server: they adopt its stacks, or save and restore them. */
export { adoptProgram } from './compose/compose-schema.ts';
export { lookAtDocker, readDockerSeen, removeMark } from './compose/in-docker.ts';
export { dockerFolders, projectFolders, restoreDocker, saveDocker } from './offsite/single-server/docker.ts';
