import esbuild, { type BuildOptions, type BuildResult } from 'esbuild';

/** Runs esbuild, which says itself what is wrong with the sources. */
export async function bundle(options: BuildOptions): Promise<BuildResult> {
  try {
    return await esbuild.build(options);
  } catch (error) {
    if (error instanceof Error && 'errors' in error) process.exit(1);
    throw error;
  }
}
