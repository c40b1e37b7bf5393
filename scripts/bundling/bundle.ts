import esbuild, { type BuildOptions, type BuildResult } from 'esbuild';

/** Runs esbuild. On a build error, exits without a stack trace, because esbuild has already printed the error. */
export async function bundle(options: BuildOptions): Promise<BuildResult> {
  try {
    return await esbuild.build(options);
  } catch (error) {
    if (error instanceof Error && 'errors' in error) process.exit(1);
    throw error;
  }
}
