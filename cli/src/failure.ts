/** An expected error that stops a command. Its message is printed to stderr, and the exit status is 2. */
export class Failure extends Error {}
