// A cache like kube-apiserver's: it resumes its watch at the next revision, and lists again only after an error.

import type { Fleet, View } from './fleet.js';

export class Watcher {
  data: Record<string, string> | undefined;
  private revision = 0;

  async resume(fleet: Fleet, view: View): Promise<void> {
    const list = () => {
      this.data = { ...view.data };
      this.revision = view.revision;
    };
    if (this.data === undefined) list();
    await fleet.withClient(view.host, async (client) => {
      const watch = client.watch({ prefix: '' }, { fromRevision: this.revision + 1 });
      const ended = this.consume(watch).catch((error) => {
        if (error.reason !== 'compacted') throw error;
        list();
      });
      await client.kv.put(`written at ${fleet.stage.site.nowMs()}`, 'by the watcher');
      await fleet.stage.site.sleep(300);
      watch.cancel();
      await ended;
    });
  }

  private async consume(watch): Promise<void> {
    for await (const { events } of watch) {
      for (const { type, kv } of events) {
        if (type === 'delete') delete this.data[kv.key];
        else this.data[kv.key] = kv.text;
        this.revision = kv.modRevision;
      }
    }
  }
}
