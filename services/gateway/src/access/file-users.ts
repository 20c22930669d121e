import { constants, readFile, stat } from 'node:fs/promises';
import { decodeText, EtcdOpsError, NotTextError, requireDecoded, writeFileAtomic } from '@etcd-ops/core';
import { z } from 'zod';
import { userSchema, type User, type Users } from './users.ts';

const fileSchema = z.object({ version: z.literal(1), users: z.record(z.string(), userSchema) });

const REMEDIES = {
  forbidden: {
    en: 'Make the user that runs the console the owner of the file, and change it with sudo. The systemd service runs as the user etcd-ops.',
    zh: '请把该文件的属主改为运行控制台的用户，并用 sudo 修改它。systemd 服务以用户 etcd-ops 运行。',
  },
  damaged: {
    en: 'Restore the users file from a backup. Alternatively, delete the file, and add the users again with `etcd-ops ui-user add`.',
    zh: '请从备份恢复该文件，或删除它并用 `etcd-ops ui-user add` 重新添加用户。',
  },
};

/** Stores the console's users in a file of mode 0600. A changed file applies at once. */
export class FileUsers implements Users {
  readonly #path: string;
  #cache: { stamp: string; users: Map<string, User> } | undefined;

  constructor(path: string) {
    this.#path = path;
  }

  async find(name: string): Promise<User | undefined> {
    return (await this.#users()).get(name);
  }

  async list(): Promise<Map<string, User>> {
    return new Map(await this.#users());
  }

  async save(name: string, user: User): Promise<void> {
    await this.#write((await this.list()).set(name, user));
  }

  async remove(name: string): Promise<boolean> {
    const users = await this.list();
    if (!users.delete(name)) return false;
    await this.#write(users);
    return true;
  }

  async #users(): Promise<Map<string, User>> {
    try {
      // Include the inode: `writeFileAtomic` creates a new file each time, so the inode changes even if the timestamp does not.
      const { ino, size, mtimeMs } = await stat(this.#path);
      const stamp = `${ino} ${size} ${mtimeMs}`;
      if (this.#cache?.stamp !== stamp) {
        const { users } = fileSchema.parse(JSON.parse(requireDecoded(decodeText(await readFile(this.#path)))));
        this.#cache = { stamp, users: new Map(Object.entries(users)) };
      }
      return this.#cache.users;
    } catch (cause) {
      if (cause instanceof NotTextError) throw cause.inFile(this.#path);
      const { code } = cause as NodeJS.ErrnoException;
      if (code === 'ENOENT') return new Map();
      throw new EtcdOpsError('CONFIG_INVALID', {
        message: { en: `The console users in ${this.#path} cannot be read`, zh: `无法读取 ${this.#path} 中的用户` },
        remedy: code === 'EACCES' ? REMEDIES.forbidden : REMEDIES.damaged,
        // A JSON error is not passed on as the cause, because it would quote the file.
        cause: cause instanceof SyntaxError || cause instanceof z.ZodError ? new Error('it is damaged') : cause,
      });
    }
  }

  async #write(users: Map<string, User>): Promise<void> {
    const content = { version: 1, users: Object.fromEntries(users) } satisfies z.infer<typeof fileSchema>;
    await writeFileAtomic(
      this.#path,
      Buffer.from(`${JSON.stringify(content, undefined, 2)}\n`),
      await this.#ownership(),
    );
  }

  /** When running as root, returns who may read the file. A change with sudo must not lock out a console that runs as another user. */
  async #ownership(): Promise<{ ownerUid?: number; readerGid?: number }> {
    const existingFile = process.getuid?.() === 0 ? await stat(this.#path).catch(() => undefined) : undefined;
    if (existingFile === undefined) return {};
    return {
      ownerUid: existingFile.uid,
      ...((existingFile.mode & constants.S_IRGRP) !== 0 && { readerGid: existingFile.gid }),
    };
  }
}
