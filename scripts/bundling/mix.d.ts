/** Writes the Mix package to `folder`, replacing its content. Requires a finished build in the repository `root`. */
export declare function writeMixPackage(root: string, folder: string): void;
/** Returns the oldest OTP release, at least `wanted`, that the compiler on the PATH can target. Each new release drops an old target. */
export declare function oldestTargetOtp(environment?: NodeJS.ProcessEnv, wanted?: number): number;
/**
 * Builds a Mix archive from the package in `folder`. Returns a reason if it is skipped (on Windows, or without Elixir). Throws if the build
 * fails.
 */
export declare function writeMixArchive(folder: string, file: string, environment?: NodeJS.ProcessEnv): string | undefined;
