// The dialogs of an import: the file, and a preview with each key's lease or TTL.

import { writeImport } from '../../../client/admin/import.js';
import { explain } from '../../data/gateway.js';
import { refuseOrphans } from '../../data/tenant-keys.js';
import { type ImportPlan, importTarget, parseExportFile, planImport } from '../../data/transfer.js';
import { keyText } from '../../format/bytes.js';
import { countOf, countText } from '../../format/quantities.js';
import type { App, Dialog } from '../../ui/context.js';
import { Field } from '../../ui/controls.js';
import { LeaseChoice, Preview, totalsText } from './preview.js';

export function importFile(app: App): Dialog {
  const { gateway, session } = app;
  return {
    title: 'Import keys',
    body: (
      <Field
        label="File"
        name="file"
        type="file"
        hint="JSON Lines, as written by Export or etcdctl export."
        required
      />
    ),
    verb: 'Preview',
    kind: 'read',
    run: async (form, task) => {
      const records = await parseExportFile(form.file('file'), task);
      const denied = records.find(
        ({ key: from }) => !session.writable.covers({ from }) || !session.readable.covers({ from }),
      );
      if (denied)
        throw new Error(
          `You need read and write permission for ${keyText(denied.key)}. Nothing was imported.`,
        );
      if (session.isRoot) await refuseOrphans(gateway, records, task.signal);
      return confirmImport(app, await planImport(gateway, records, task));
    },
  };
}

function confirmImport({ gateway }: App, { free, leased, unchanged }: ImportPlan): Dialog {
  const changes = [...leased, ...free];
  const totals = totalsText(changes, unchanged);
  if (changes.length === 0) return { title: 'Nothing to import', body: totals };
  return {
    title: `Import ${countOf(changes.length, 'key')}`,
    body: (
      <>
        <p>{totals} Existing values are overwritten.</p>
        <Preview changes={changes} />
        <LeaseChoice count={leased.length} />
      </>
    ),
    verb: 'Import',
    kind: 'destructive',
    isWide: true,
    run: async (form, { signal, report }) => {
      const chosen = form.text('leased') ? leased : [];
      const total = countOf(free.length + chosen.length, 'key');
      let done = 0;
      const write = (records: typeof free, includesLeased: boolean): Promise<void> => {
        const before = done;
        const target = importTarget(gateway, signal, (keys) => {
          done = before + keys;
          report(`Imported ${countText(done)} of ${total}`);
        });
        return writeImport(target, records, { includesLeased });
      };
      try {
        await write(free, false);
        done = free.length;
        await write(chosen, true);
      } catch (error) {
        throw new Error(
          `Stopped after at least ${countText(done)} of ${total}; it is safe to preview and repeat the import. ${explain(error)}`,
        );
      }
      const left = leased.length - chosen.length;
      return `Imported ${total}${left > 0 ? ` and skipped ${countOf(left, 'key')} on a live lease` : ''}.`;
    },
  };
}
