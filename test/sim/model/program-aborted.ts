/** An error with which the archive program deliberately aborts. */
export class ProgramAborted extends Error {}
