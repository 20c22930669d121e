import { shellLine } from '@etcd-ops/texts';
import { useMutation, useQueryClient, type UseMutationResult } from '@tanstack/react-query';
import { useId, useState, type ReactNode } from 'react';
import { useRoleLimit } from '../access/use-role-limit.tsx';
import { ask, clusterPath } from '../base/api.ts';
import { textsHook, usePreferences } from '../base/preferences.ts';
import { useClusters } from '../base/queries.ts';
import { useModal } from '../live/use-modal.ts';
import { CommandLine } from '../parts/command-line.tsx';
import { Failure } from '../parts/failure.tsx';

const EN = {
  acknowledge: {
    open: 'Acknowledge…',
    title: 'Acknowledge this deletion?',
    effect: (revision: string) =>
      `This clears the alarm. It also releases the pin that protects revision ${revision}, the state before the deletion. You can then undelete the keys only until the retention policy deletes the backups of that revision.`,
    confirm: 'Acknowledge and release',
    done: 'Acknowledged',
  },
  release: {
    open: 'Release…',
    title: 'Release this pin?',
    effect: (revision: string) =>
      `After you release the pin, revision ${revision} stays restorable only until the retention policy deletes its backups. If an alarm created this pin, the alarm is cleared.`,
    confirm: 'Release',
    done: 'Released',
  },
  sameCommand: 'Equivalent command:',
  onlyCommand: 'You cannot release the pin in this console. Run this command instead:',
  cancel: 'Cancel',
};
const ZH: typeof EN = {
  acknowledge: {
    open: '这是有意删除…',
    title: '确认这次删除是有意的？',
    effect: (revision) =>
      `这会结束告警，并取消固定 revision ${revision}，即删除前的状态。保留策略清理该状态后，这些 key 将无法找回。`,
    confirm: '确认并取消固定',
    done: '已确认',
  },
  release: {
    open: '取消固定…',
    title: '取消这个固定点？',
    effect: (revision) => `保留策略清理 revision ${revision} 后，它将无法恢复。若该固定点由告警创建，告警随之结束。`,
    confirm: '取消固定',
    done: '已取消固定',
  },
  sameCommand: '等效的命令：',
  onlyCommand: '您无法在此控制台中取消固定。可使用以下命令：',
  cancel: '返回',
};
const useReleaseTexts = textsHook({ en: EN, zh: ZH });

interface ReleaseProps {
  cluster: string;
  pin: { id: string; revision: number };
  /** The name of the pin in the confirmation dialog. If a mass deletion caused the pin, it may describe that deletion instead. */
  subject: string;
  /** The `unpin` command to show. The default command finds the backups by the cluster name. */
  command: readonly string[] | undefined;
  purpose: 'acknowledge' | 'release';
}

/**
 * A button that asks for confirmation and then removes a pin, like `etcd-ops unpin`. If a mass-deletion alarm created the pin, removing the
 * pin also acknowledges the alarm.
 */
export function ReleasePin(props: ReleaseProps): ReactNode {
  const { cluster, pin, purpose } = props;
  const texts = useReleaseTexts()[purpose];
  const queries = useQueryClient();
  const [isAsking, setIsAsking] = useState(false);
  const release = useMutation({
    mutationFn: async () =>
      await ask(clusterPath(cluster, `pins/${encodeURIComponent(pin.id)}`), {}, undefined, 'DELETE'),
    onSettled: () => {
      for (const query of ['state', 'timeline']) void queries.invalidateQueries({ queryKey: [query, cluster] });
    },
  });
  if (release.isSuccess) return <span role="status">{texts.done}</span>;
  return (
    <>
      <button type="button" className="button" onClick={() => setIsAsking(true)}>
        {texts.open}
      </button>
      {isAsking && <Confirmation {...props} release={release} onEnd={() => setIsAsking(false)} />}
    </>
  );
}

function Confirmation(
  props: ReleaseProps & { release: UseMutationResult<unknown, Error, void>; onEnd: () => void },
): ReactNode {
  const { cluster, pin, subject, purpose, release, onEnd } = props;
  const { command = ['etcd-ops', 'unpin', pin.id, '--cluster-name', cluster] } = props;
  const texts = useReleaseTexts();
  const { language } = usePreferences();
  const { dialog, close } = useModal(onEnd);
  const titleId = useId();
  const { isLimited, note } = useRoleLimit('operate', cluster);
  // Only the services of a daemon or fleet can remove a pin for the console. Without them, the dialog shows just the command.
  const hasServices = useClusters().data?.find(({ name }) => name === cluster)?.source === 'fleet';
  const canRelease = hasServices && !isLimited;
  return (
    <dialog {...dialog} className="release" aria-labelledby={titleId}>
      <h2 id={titleId}>{texts[purpose].title}</h2>
      <p>
        <strong>{subject}</strong>
      </p>
      <p>{texts[purpose].effect(pin.revision.toLocaleString(language))}</p>
      <p className="soft">{canRelease ? texts.sameCommand : texts.onlyCommand}</p>
      <CommandLine command={shellLine(command)} />
      {hasServices && note}
      {release.error !== null && <Failure error={release.error} />}
      <div className="edit-actions">
        {canRelease && (
          <button type="button" className="button danger" disabled={release.isPending} onClick={() => release.mutate()}>
            {texts[purpose].confirm}
          </button>
        )}
        <button type="button" className="button" onClick={close}>
          {texts.cancel}
        </button>
      </div>
    </dialog>
  );
}
