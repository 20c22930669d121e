import { useWindowVirtualizer } from '@tanstack/react-virtual';
import {
  useCallback,
  useLayoutEffect,
  useMemo,
  useRef,
  useState,
  type KeyboardEvent,
  type ReactNode,
  type RefObject,
} from 'react';
import { grouped } from '../base/grouped.ts';
import { LEVELS, type Level, type ListedCluster } from '../cluster/shown-health.ts';
import type { SharedProblem } from '../problems/causes.ts';
import { ClusterRow, COLUMNS } from './cluster-row.tsx';
import { useFleetTexts } from './use-fleet-texts.ts';

type Row = { kind: 'group'; level: Level; count: number } | { kind: 'cluster'; cluster: ListedCluster };

const ESTIMATED_HEIGHTS_PX = { group: 40, bad: 57, look: 57, unknown: 33, fine: 33 };
/** The height of the sticky table header, which must not cover the focused row. */
const HEAD_PX = 36;

/** The virtualized table of a fleet, with one row for each cluster. The arrow keys move between rows. */
export function Scoreboard(props: { clusters: readonly ListedCluster[]; shared: readonly SharedProblem[] }): ReactNode {
  const { clusters, shared } = props;
  const texts = useFleetTexts();
  const board = useRef<HTMLDivElement>(null);
  const [top, setTop] = useState(0);
  const [isInteracting, setIsInteracting] = useState(false);
  const ordered = useSteadyOrder(clusters, isInteracting);
  const rows = useMemo(() => rowsOf(ordered), [ordered]);
  // Measure the table's position again when the list of problems that several clusters share changes. That list is above the table, so it
  // moves the table up or down.
  useLayoutEffect(() => setTop(board.current?.offsetTop ?? 0), [shared]);
  const virtualizer = useVisibleRows(rows, top);
  const { current, setCurrent, onKeyDown } = useArrowKeys(rows, {
    board,
    scrollTo: (index) => virtualizer.scrollToIndex(index),
  });
  return (
    <div
      ref={board}
      role="table"
      className="board"
      aria-label={texts.clusters}
      aria-rowcount={rows.length + 1}
      onPointerEnter={() => setIsInteracting(true)}
      // The interaction lasts until both the pointer and the focus have left the table.
      onPointerLeave={() => setIsInteracting(board.current?.contains(document.activeElement) === true)}
      onFocus={() => setIsInteracting(true)}
      onBlur={() => setIsInteracting(board.current?.matches(':hover') === true)}
      onKeyDown={onKeyDown}
    >
      <div role="rowgroup">
        <div role="row" className="board-head" aria-rowindex={1}>
          {COLUMNS.map((column) => (
            <span key={column} role="columnheader" className={`c-${column}`}>
              {texts.columns[column]}
            </span>
          ))}
        </div>
      </div>
      <div role="rowgroup" className="board-rows" style={{ height: virtualizer.getTotalSize() }}>
        {virtualizer.getVirtualItems().map(({ index, start, key }) => {
          const row = rows[index]!;
          const rowProps = {
            ref: virtualizer.measureElement,
            'data-index': index,
            // ARIA counts rows from 1, and the header is the first row.
            'aria-rowindex': index + 2,
            style: { transform: `translateY(${start - top}px)` },
          };
          return row.kind === 'group' ? (
            <div key={key} role="row" className="board-group" {...rowProps}>
              <span role="cell">
                <strong>{texts.groups[row.level]}</strong> {grouped(row.count)}
              </span>
            </div>
          ) : (
            <ClusterRow
              key={key}
              cluster={row.cluster}
              shared={shared}
              isCurrent={row.cluster.name === current}
              onFocus={() => setCurrent(row.cluster.name)}
              rowProps={rowProps}
            />
          );
        })}
      </div>
    </div>
  );
}

/** Returns the virtualizer that renders only the visible rows. `top` is the distance of the list from the top of the page. */
function useVisibleRows(rows: readonly Row[], top: number): ReturnType<typeof useWindowVirtualizer<HTMLDivElement>> {
  return useWindowVirtualizer<HTMLDivElement>({
    count: rows.length,
    estimateSize: (index) => heightOf(rows[index]!),
    // The callback is memoized, because a new one makes the virtualizer measure all rows again.
    getItemKey: useCallback((index: number) => keyOf(rows[index]!), [rows]),
    overscan: 4,
    scrollMargin: top,
    scrollPaddingStart: HEAD_PX,
  });
}

const ROWS_MOVED_BY_KEY: Readonly<Record<string, number>> = {
  ArrowDown: 1,
  ArrowUp: -1,
  PageDown: 15,
  PageUp: -15,
  Home: -Infinity,
  End: Infinity,
};

/** Handles keyboard navigation. Tab reaches one row, and the arrow keys move to the others, including rows that are not rendered yet. */
function useArrowKeys(
  rows: readonly Row[],
  { board, scrollTo }: { board: RefObject<HTMLElement | null>; scrollTo: (index: number) => void },
): { current: string | undefined; setCurrent: (name: string) => void; onKeyDown: (event: KeyboardEvent) => void } {
  const [chosen, setCurrent] = useState<string>();
  const names = rows.flatMap((row) => (row.kind === 'cluster' ? [row.cluster.name] : []));
  const current = chosen !== undefined && names.includes(chosen) ? chosen : names[0];
  const onKeyDown = (event: KeyboardEvent): void => {
    const step = ROWS_MOVED_BY_KEY[event.key];
    if (step === undefined || current === undefined) return;
    event.preventDefault();
    const next = names[Math.min(names.length - 1, Math.max(0, names.indexOf(current) + step))]!;
    setCurrent(next);
    scrollTo(rows.findIndex((row) => row.kind === 'cluster' && row.cluster.name === next));
    const focus = (): void => board.current?.querySelector<HTMLElement>('a[tabindex="0"]')?.focus();
    // Wait for the frame after the scroll, because the row is rendered only then.
    requestAnimationFrame(() => requestAnimationFrame(focus));
  };
  return { current, setCurrent, onKeyDown };
}

function rowsOf(clusters: readonly ListedCluster[]): Row[] {
  return LEVELS.flatMap((level): Row[] => {
    const ofLevel = clusters.filter((cluster) => cluster.level === level);
    if (ofLevel.length === 0) return [];
    return [
      { kind: 'group', level, count: ofLevel.length },
      ...ofLevel.map((cluster): Row => ({ kind: 'cluster', cluster })),
    ];
  });
}

function heightOf(row: Row): number {
  return row.kind === 'group' ? ESTIMATED_HEIGHTS_PX.group : ESTIMATED_HEIGHTS_PX[row.cluster.level];
}

function keyOf(row: Row): string {
  // The line break keeps a group's key from being equal to a cluster's name.
  return row.kind === 'group' ? `\n${row.level}` : row.cluster.name;
}

/** Freezes the order of the rows during an interaction, so that no row moves under the pointer or focus. New rows come last. */
function useSteadyOrder<Named extends { name: string }>(
  rows: readonly Named[],
  isInteracting: boolean,
): readonly Named[] {
  const order = useRef<readonly string[]>([]);
  // Memoize the order, because the list renders again at every scroll step.
  return useMemo(() => {
    if (!isInteracting || order.current.length === 0) {
      order.current = rows.map(({ name }) => name);
      return rows;
    }
    const byName = new Map(rows.map((row) => [row.name, row]));
    const keptRows = order.current.flatMap((name) => byName.get(name) ?? []);
    const names = new Set(order.current);
    const added = rows.filter(({ name }) => !names.has(name));
    order.current = [...keptRows, ...added].map(({ name }) => name);
    return [...keptRows, ...added];
  }, [rows, isInteracting]);
}
