/** Lists the files that were not fully checked, and opens the chosen one at the cause. */
import { Uri, ViewColumn, workspace } from 'vscode';
import type { UncheckedFile } from '../../../core/workspace/protocol';
import { openLine } from '../ui/panels';
import { askOne } from '../ui/quick-input';

export async function listUncheckedFiles(files: readonly UncheckedFile[]): Promise<void> {
  const items = files.map((file) => ({
    label: `${workspace.asRelativePath(Uri.parse(file.uri))}:${file.line}`,
    description: file.cause.replaceAll('`', ''),
    value: file,
  }));
  const chosen = await askOne(
    'These files were not fully checked',
    items.sort((a, b) => a.label.localeCompare(b.label)),
  );
  if (chosen) await openLine(Uri.parse(chosen.uri), chosen.line, ViewColumn.Active);
}
