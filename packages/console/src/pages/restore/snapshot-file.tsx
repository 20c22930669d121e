import type { SnapshotState } from '@etcd-ops/http-api';
import { formatBytes } from '@etcd-ops/texts';
import { useQuery } from '@tanstack/react-query';
import { useEffect, useRef, useState, type ReactNode } from 'react';
import { useRoleLimit } from '../access/use-role-limit.tsx';
import { ask, momentPath, ROOT_PATH } from '../base/api.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { useClock } from '../base/use-clock.ts';
import { Failure } from '../parts/failure.tsx';
import { Icon } from '../parts/icon.tsx';
import { isFileKept } from './file-kept.ts';
import { FileSum } from './file-sum.tsx';
import { useRestoreTexts } from './restore-texts.ts';

const REFRESH_MS = 500;

/**
 * Writes a point in time as a snapshot file on the server, and downloads it once it is complete. The file stays on the page when a newer
 * backup changes `at`, and the button then offers a file of that backup.
 * @param at The revision to restore, as `revision@timeline`.
 */
export function SnapshotFile({ cluster, at }: { cluster: string; at: string }): ReactNode {
  const texts = useRestoreTexts();
  const { language } = usePreferences();
  const { isLimited, note, noteId } = useRoleLimit('read-secrets', cluster);
  const [requestedAt, setRequestedAt] = useState<string>();
  return (
    <>
      {requestedAt !== at && (
        <>
          <button
            type="button"
            className="button main past"
            disabled={isLimited}
            aria-describedby={noteId}
            onClick={() => setRequestedAt(at)}
          >
            {texts.writeFile}
          </button>
          {note ?? <p className="soft small">{texts.fileHas}</p>}
        </>
      )}
      {requestedAt !== undefined && (
        <>
          <h3>{texts.fileAt(Number.parseInt(requestedAt, 10).toLocaleString(language))}</h3>
          <RequestedFile key={requestedAt} cluster={cluster} at={requestedAt} />
        </>
      )}
    </>
  );
}

function RequestedFile({ cluster, at }: { cluster: string; at: string }): ReactNode {
  const texts = useRestoreTexts();
  const common = useTexts();
  const { data, error, refetch, dataUpdatedAt } = useQuery({
    queryKey: ['snapshot', cluster, at],
    queryFn: async () => await ask<SnapshotState>(momentPath(cluster, at, '/snapshot')),
    // Polling stops after a failure, because another request would restart the work. Only the user retries.
    refetchInterval: ({ state: { status, data: last } }) =>
      status === 'success' && last?.state === 'writing' ? REFRESH_MS : false,
    staleTime: Infinity,
    gcTime: 0,
  });
  if (error !== null) return <Failure error={error} onRetry={() => void refetch()} />;
  if (data?.state === 'ready') {
    const href = `${ROOT_PATH}api/v1/${momentPath(cluster, at, '/snapshot/file')}`;
    // If the file is written again, it counts as a new file and is downloaded again.
    return (
      <Ready key={dataUpdatedAt} file={data} readyMs={dataUpdatedAt} href={href} onWriteAgain={() => void refetch()} />
    );
  }
  const { bytesDone = 0, bytesTotal = 0 } = data ?? {};
  return (
    <div role="status">
      <p>{texts.writingFile}</p>
      <progress value={bytesTotal === 0 ? undefined : bytesDone} max={bytesTotal || 1} aria-label={texts.writingFile} />
      {bytesTotal > 0 && <p className="soft small">{common.percent(Math.floor((bytesDone / bytesTotal) * 100))}</p>}
    </div>
  );
}

/** Starts the download once by clicking its link. When the server has deleted the file, it offers to write the file again. */
function Ready(props: {
  file: Extract<SnapshotState, { state: 'ready' }>;
  readyMs: number;
  href: string;
  onWriteAgain: () => void;
}): ReactNode {
  const { file, readyMs, href, onWriteAgain } = props;
  const texts = useRestoreTexts();
  const nowMs = useClock();
  const { name, bytes, sha256 } = file;
  const link = useRef<HTMLAnchorElement>(null);
  const hasClickedLink = useRef(false);
  useEffect(() => {
    if (hasClickedLink.current) return;
    hasClickedLink.current = true;
    link.current?.click();
  }, []);
  if (!isFileKept(readyMs, nowMs)) {
    return (
      <>
        <p role="status">{texts.fileGone}</p>
        <button type="button" className="button main past" onClick={onWriteAgain}>
          {texts.writeFile}
        </button>
      </>
    );
  }
  return (
    <>
      <p className="restored" role="status">
        <Icon sign="check" />
        <span>
          <strong>{texts.fileReady}</strong> {texts.fileReadyWhy}
        </span>
      </p>
      <a ref={link} className="button main past" href={href} download={name}>
        {texts.download(name, formatBytes(bytes))}
      </a>
      <div>
        <FileSum sha256={sha256} name={name} />
      </div>
    </>
  );
}
