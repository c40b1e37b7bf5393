// npm run grammar: compiles the grammar again, from npm's tree-sitter-elixir and core/elixir/tree-sitter-elixir/grammar.c. Needs clang and wasm-ld (Debian: clang, lld).
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

const run = (command: string, ...args: string[]) =>
  execFileSync(command, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] }).trim();

/**
 * Patches the scanner to read two backslashes in an uppercase sigil as a pair, as Elixir does, so that `~S(\\)` is complete. Unpatched, the
 * second backslash escapes the delimiter.
 */
function pairBackslashes(scanner: string): void {
  const text = readFileSync(scanner, 'utf8');
  const afterBackslash = String.raw`if (is_heredoc && lexer->lookahead == '\n') {`;
  if (text.split(afterBackslash).length !== 2) throw new Error(`${scanner} no longer has the line that is patched: ${afterBackslash}`);
  const pair = String.raw`if (!info->supports_interpol && lexer->lookahead == '\\') advance(lexer); else `;
  writeFileSync(scanner, text.replace(afterBackslash, pair + afterBackslash));
}

const folder = mkdtempSync(path.join(tmpdir(), 'grammar-'));
try {
  const archive = run('npm', 'pack', '--silent', '--pack-destination', folder, 'tree-sitter-elixir@0.3.5');
  run('tar', '-xf', path.join(folder, archive), '-C', folder);
  pairBackslashes(path.join(folder, 'package/src/scanner.c'));
  // Stub stdlib.h: the grammar needs only `size_t` from it.
  writeFileSync(path.join(folder, 'stdlib.h'), '#include <stddef.h>\n');
  const object = path.join(folder, 'grammar.o');
  const headers = ['-nostdinc', '-isystem', path.join(run('clang', '-print-resource-dir'), 'include'), '-I', folder];
  const target = ['--target=wasm32-unknown-emscripten', '-ffreestanding', '-fPIC', '-fvisibility=hidden', '-Oz'];
  run(
    'clang',
    ...target,
    ...headers,
    '-I',
    path.join(folder, 'package/src'),
    '-c',
    'core/elixir/tree-sitter-elixir/grammar.c',
    '-o',
    object,
  );
  run('wasm-ld', '--experimental-pic', '-shared', '--strip-all', object, '-o', 'core/elixir/tree-sitter-elixir/grammar.wasm');
} finally {
  rmSync(folder, { recursive: true });
}
