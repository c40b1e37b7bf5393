import { install } from './install';

/** Installs conda-forge packages into `prefix`. `versions` maps each package name to its version. */
export function installFromConda(prefix: string, versions: Readonly<Record<string, string>>): Promise<void> {
  const packages = Object.entries(versions).map(([name, version]) => `${name}=${version}`);
  return install(
    'micromamba',
    'create',
    '--yes',
    '--quiet',
    '--prefix',
    prefix,
    '--override-channels',
    '--channel',
    'conda-forge',
    ...packages,
  );
}
