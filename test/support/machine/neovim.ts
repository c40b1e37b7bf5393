// Detects Neovim, and names its Debian package.
import { spawnSync } from 'node:child_process';

export const debianPackages = ['neovim'];

/** Returns why Neovim tests cannot run on this machine, or undefined if they can. */
export function neovimMissing(): string | undefined {
  const { stdout, error } = spawnSync('nvim', ['--version'], { encoding: 'utf8' });
  if (error) return 'there is no `nvim` on the PATH';
  const [, major = '0', minor = '0'] = /^NVIM v(\d+)\.(\d+)/.exec(stdout) ?? [];
  return Number(major) > 0 || Number(minor) >= 7 ? undefined : 'this Neovim is older than 0.7';
}
